// The changes that this peer has seen.

import {traffic} from '/cables.js';
import {h, nodeLink, show} from '/dom.js';
import {fold, shortLives} from '/fold.js';
import {address, clock, day, duration, plural} from '/format.js';
import {histogram} from '/histogram.js';
import {hostOf, loopbackPeer, mesh} from '/mesh.js';
import {effectWords, predicateOf, subjectOf} from '/words.js';

const GROUPS = {
  nodes: ['registered', 'listed', 'adopted', 'named', 'lost', 'orphaned', 'returned', 'withdrawn'],
  mappings: ['mapped', 'unmapped'],
  splits: ['split', 'split-over'],
  conflicts: ['conflict', 'settled'],
  peers: ['started', 'peer-up', 'peer-merged', 'peer-orphaned', 'peer-left', 'peer-quarantined',
    'peer-released'],
  cables: ['cut', 'slowed', 'fixed', 'cut-over'],
};

const ALARMING = new Set(['lost', 'orphaned', 'withdrawn', 'conflict', 'peer-orphaned',
  'peer-quarantined', 'cut', 'split']);

const isFault = (event, short) => ALARMING.has(event.kind) && !short?.has(event);

const GLYPHS = {
  registered: '●', listed: '●', named: '●', adopted: '●', returned: '●', mapped: '◇', unmapped: '◇', lost: '○',
  orphaned: '◐', withdrawn: '○', conflict: '◆', settled: '●', cut: '✂', slowed: '◒', fixed: '●',
  'cut-over': '●', started: '●', 'peer-up': '●', 'peer-merged': '●', 'peer-released': '●',
  'peer-orphaned': '◐', 'peer-left': '○', 'peer-quarantined': '⊘', split: '▲', 'split-over': '●',
};

const WHY_WITHDRAWN = {
  unreachable: 'it has ended or is cut off, and its peer is not answering',
  'peer-left': 'its peer has left the mesh', 'peer-quarantined': 'its peer is ignored',
};
const MAX_LINES = 300;
const PAUSE_MILLIS = 250;

export function eventsView(moment) {
  const kind = h('select', {'aria-label': 'Which events', onchange: () => update(new Set(['all']))},
    h('option', {value: ''}, 'all'), Object.keys(GROUPS).map((name) => h('option', {value: name}, name)));
  const text = h('input', {type: 'search', placeholder: 'Filter', 'aria-label': 'Filter by text',
    oninput: () => update(new Set(['all']))});
  const total = h('span', {class: 'soft', role: 'status'});
  const chart = h('div', {});
  const list = h('div', {});
  const element = [
    h('div', {class: 'bar'}, h('h1', {}, 'Events'), kind, text, total),
    chart, list];
  let at = moment;
  let scrolled = false;
  /** The ids of the folds that are open. */
  const opened = new Set();
  let drawTimer = null;

  /** Draws new events after a pause, because thousands may come at once. */
  function update(parts) {
    if (parts.has('all')) draw();
    else if (parts.has('events')) drawTimer ??= setTimeout(draw, PAUSE_MILLIS);
  }

  function draw() {
    clearTimeout(drawTimer);
    drawTimer = null;
    const kinds = kind.value ? new Set(GROUPS[kind.value]) : null;
    const wanted = text.value.trim().toLowerCase();
    const found = mesh.events.filter((event) => (!kinds || kinds.has(event.kind))
      && (!wanted || shownText(event).includes(wanted)));
    const short = shortLives(mesh.events);
    const lines = wanted ? found : fold(found, short);
    total.textContent = plural(found.length, 'event')
      + (lines.length > MAX_LINES ? `, newest ${MAX_LINES} lines shown` : '') + ', as seen by this peer';
    const restoreScrollPosition = keepScrollPosition();
    show(chart, found.length > 1 && histogram(found, (event) => isFault(event, short)));
    const index = at ? lines.findIndex((it) => (it.folded ?? [it]).some((event) => event.id === at)) : -1;
    if (index >= 0 && !scrolled) opened.add(lines[index].id);
    show(list, found.length ? eventList(around(lines, index), {at, short, opened})
      : h('p', {class: 'empty'}, mesh.events.length ? 'No event matches.'
        : 'Nothing has changed since this peer started.'),
    at && index < 0 && mesh.events.length > 0 && h('p', {class: 'alarm'},
      `Event ${at} is no longer available.`));
    restoreScrollPosition();
    if (index >= 0 && !scrolled) {
      scrolled = true;
      document.getElementById('e-' + at)?.scrollIntoView({block: 'center'});
    }
  }

  /** Keeps the line being read in place while newer events arrive above it. */
  function keepScrollPosition() {
    const main = list.closest('main');
    const top = (line) => line.getBoundingClientRect().top;
    const read = main?.scrollTop > 0
      && [...list.querySelectorAll('li[id], summary')].find((line) => top(line) >= top(main));
    if (!read) return () => {};
    const before = top(read);
    return () => {
      const now = document.getElementById(read.id);
      if (now) main.scrollTop += top(now) - before;
    };
  }

  return {
    element,
    update,
    close: () => clearTimeout(drawTimer),
    go(next) {
      at = next;
      scrolled = false;
      update(new Set(['all']));
      return true;
    },
  };
}

const shownTexts = new WeakMap();

/** The words of an event's line, in lower case. */
function shownText(event) {
  if (!shownTexts.has(event)) {
    const line = h('span', {}, clock(event.at), ' ', event.kind, ' ', sentence(event));
    shownTexts.set(event, line.textContent.toLowerCase());
  }
  return shownTexts.get(event);
}

/** As many items as are shown: those around an index, or the newest if it is negative. */
function around(items, index) {
  const end = index >= 0 ? Math.min(items.length, index + MAX_LINES / 2) : items.length;
  return items.slice(Math.max(0, end - MAX_LINES), end);
}

/**
 * Lists events and folds, newest first, with a line for each day.
 * @param view {at: the id of the marked event, short: events that are never shown as alarms, opened: ids of folds}
 */
export function eventList(lines, view = {}) {
  let lastDay = '';
  const items = [];
  for (const line of lines.toReversed()) {
    const today = day(line.at);
    if (today !== lastDay) {
      lastDay = today;
      items.push(h('li', {class: 'day'}, today));
    }
    items.push(line.folded ? foldItem(line, view) : eventItem(line, view));
  }
  return h('ol', {class: 'events'}, items);
}

const time = (at) => h('time', {datetime: at, class: 'soft'}, clock(at));
const glyph = (shape) => h('span', {class: 'glyph', 'aria-hidden': 'true'}, shape);

const eventItem = (event, {at, short}) => h('li', {id: 'e-' + event.id, class: event.id === at && 'at'},
  time(event.at),
  h('span', {class: isFault(event, short) && 'alarm'},
    glyph(GLYPHS[event.kind] ?? '·'), event.kind),
  h('span', {class: 'what'}, sentence(event)),
  h('a', {class: 'here', id: 'l-' + event.id, href: '#/events/' + event.id, 'aria-label': 'Link to this moment'}, 'link'));

/** A fold names its nodes, since a node that crashes at each start is short-lived too. */
function foldItem({id, at, folded}, view) {
  const ended = folded.filter((event) => event.kind === 'lost').map((event) => event.node);
  const names = [...new Set(ended.toReversed())];
  const items = () => view.opened.has(id)
    && around(folded, folded.findIndex((it) => it.id === view.at)).toReversed().map((it) => eventItem(it, view));
  const toggle = ({target}) => {
    if (target.open === view.opened.has(id)) return;
    if (target.open) view.opened.add(id);
    else view.opened.delete(id);
    show(target.lastChild, items());
  };
  return h('li', {id: 'fold-' + id, class: 'fold'}, h('details', {open: view.opened.has(id), ontoggle: toggle},
    h('summary', {id, class: 'soft'}, time(at), h('span', {}, glyph(''), 'came and went'),
      h('span', {class: 'what'}, `${plural(ended.length, 'short-lived node')}: `,
        names.slice(0, 2).join(', '), names.length > 2 && ', …')),
    h('ol', {class: 'events'}, items())));
}

/** An event has an effect as one word, such as slow-50-ms. */
const effect = (word) => effectWords(word).replaceAll('-', ' ').replace(/^slow/, 'delayed by')
  .replace('limit ', 'limited to ');

const effects = (event) =>
  traffic(event.low, event.high, effect(event['low-to-high']), effect(event['high-to-low']));

const node = (event) => (loopbackPeer(event) ? h('span', {class: 'mono'}, event.node)
  : h('span', {class: 'node'}, nodeLink(event.node)));

function sentence(event) {
  const soft = (text) => h('span', {class: 'soft'}, text);
  const happened = ' ' + predicateOf(event.kind);
  const details = (...parts) => parts.some(Boolean) && soft(` (${parts.filter(Boolean).join(', ')})`);
  if (event.more) return `and ${event.more} more of this kind at the same time`;
  if (event.low !== undefined) {
    return [`${subjectOf(event.kind)} between `, h('span', {class: 'mono'}, event.low), ' and ',
      h('span', {class: 'mono'}, event.high), happened,
      details(event['low-to-high'] && effects(event),
        event.for && (event.for === 'ever' ? 'until fixed' : `for ${duration(parseInt(event.for, 10) * 1000)}`),
        event.by && `done on ${event.by}`)];
  }
  if (event.node !== undefined) {
    return [node(event), happened,
      details(event.was && `previously shown as ${event.was}`,
        loopbackPeer(event) && `listed only on ${hostOf(loopbackPeer(event))}`,
        event.kind === 'orphaned' && 'the peer is not answering',
        WHY_WITHDRAWN[event.why],
        event.lacks && `not connected to ${event.lacks}`, event.cause, event.now && `now ${event.now}`,
        event.address && address(event.address, event.port), event.by && `done on ${event.by}`,
        event.entries && `now ${plural(Number(event.entries), 'entry', 'entries')}`)];
  }
  if (event.host !== undefined) {
    return [`the peer on ${event.host}`, happened,
      details(`id ${event.peer.slice(0, 8)}`, event.version && `version ${event.version}`)];
  }
  return Object.entries(event).filter(([key]) => !['id', 'at', 'kind', 'millis'].includes(key))
    .map(([key, value]) => `${key}=${value}`).join(' ');
}
