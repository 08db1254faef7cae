// The changes that this peer has seen.

import {h, nodeLink, s, show} from '/dom.js';
import {fold, shortLives} from '/fold.js';
import {address, clock, day, plural} from '/format.js';
import {mesh} from '/mesh.js';

const GROUPS = {
  nodes: ['registered', 'adopted', 'named', 'lost', 'orphaned', 'returned', 'withdrawn'],
  mappings: ['mapped', 'unmapped'],
  conflicts: ['conflict', 'settled'],
  peers: ['started', 'peer-up', 'peer-merged', 'peer-orphaned', 'peer-left', 'peer-quarantined',
    'peer-released'],
  cables: ['cut', 'slowed', 'fixed', 'cut-over'],
};

const ALARMING = new Set(['lost', 'orphaned', 'withdrawn', 'conflict', 'peer-orphaned',
  'peer-quarantined', 'cut']);

const GLYPHS = {
  registered: '●', named: '●', adopted: '●', returned: '●', mapped: '◇', unmapped: '◇', lost: '○',
  orphaned: '◐', withdrawn: '○', conflict: '◆', settled: '●', cut: '✂', slowed: '◒', fixed: '●',
  'cut-over': '●', started: '●', 'peer-up': '●', 'peer-merged': '●', 'peer-released': '●',
  'peer-orphaned': '◐', 'peer-left': '○', 'peer-quarantined': '⊘',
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
      && (!wanted || JSON.stringify(event).toLowerCase().includes(wanted)));
    const short = shortLives(mesh.events);
    const lines = wanted ? found : fold(found, short);
    total.textContent = plural(found.length, 'event')
      + (lines.length > MAX_LINES ? `, newest ${MAX_LINES} lines shown` : '') + ', as seen by this peer';
    const restoreScrollPosition = keepScrollPosition();
    show(chart, found.length > 1 && timeline(found, short));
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
  h('span', {class: ALARMING.has(event.kind) && !short?.has(event) && 'alarm'},
    glyph(GLYPHS[event.kind] ?? '·'), event.kind),
  h('span', {class: 'what'}, sentence(event)),
  h('a', {class: 'here', id: 'l-' + event.id, href: '#/events/' + event.id, 'aria-label': 'Link to this moment'}, 'link'));

/** A fold names its nodes, since a node that crashes at each start is short-lived too. */
function foldItem({id, at, folded}, view) {
  const ended = folded.filter((event) => event.kind === 'lost').map((event) => event.node);
  const names = [...new Set(ended.toReversed())];
  const inner = h('ol', {class: 'events'});
  const fill = () => show(inner, view.opened.has(id)
    && around(folded, folded.findIndex((it) => it.id === view.at)).toReversed().map((it) => eventItem(it, view)));
  const toggle = ({target}) => {
    if (target.open === view.opened.has(id)) return;
    if (target.open) view.opened.add(id);
    else view.opened.delete(id);
    fill();
  };
  fill();
  return h('li', {class: 'fold'}, h('details', {open: view.opened.has(id), ontoggle: toggle},
    h('summary', {id, class: 'soft'}, time(at), h('span', {}, glyph(''), 'came and went'),
      h('span', {class: 'what'}, `${plural(ended.length, 'short-lived node')}: `,
        names.slice(0, 2).join(', '), names.length > 2 && ', …')),
    inner));
}

/** The effects on what the two sides send. */
function effects(event) {
  const [up, down] = [event['low-to-high'], event['high-to-low']];
  return up === down ? up : `${event.low} sends: ${up}, ${event.high} sends: ${down}`;
}

const node = (event) => h('span', {class: 'node'}, nodeLink(event.node));

function sentence(event) {
  const soft = (text) => h('span', {class: 'soft'}, text);
  if (event.more) return `and ${event.more} more at the same time`;
  if (event.low !== undefined) {
    const rest = [event['low-to-high'] && effects(event),
      event.for && `for ${event.for}`, event.by && `by ${event.by}`].filter(Boolean).join(', ');
    return [h('span', {class: 'mono'}, `${event.low} — ${event.high}`), soft(' ' + rest)];
  }
  if (event.node !== undefined) {
    const rest = [event.was && `previously shown as ${event.was}`,
      event.why === 'unreachable' && 'neither the node nor its peer answers; it has ended or is cut off',
      event.address && address(event.address, event.port), event.by && `by ${event.by}`,
      event.entries && `${event.entries} entries`].filter(Boolean).join(', ');
    return [node(event), soft(' ' + rest)];
  }
  if (event.host !== undefined) {
    return [event.host, soft(` ${event.peer.slice(0, 8)}${event.version ? ' ' + event.version : ''}`)];
  }
  return Object.entries(event).filter(([key]) => !['id', 'at', 'kind', 'millis'].includes(key))
    .map(([key, value]) => `${key}=${value}`).join(' ');
}

const BARS = 120;

/** A chart of the number of events over time. */
function timeline(events, short) {
  const first = events[0].millis;
  const span = Math.max(1, events.at(-1).millis - first);
  const bars = Array.from({length: BARS}, () => ({all: 0, loud: 0, id: null}));
  events.forEach((event) => {
    const bar = bars[Math.min(BARS - 1, Math.floor((event.millis - first) / span * BARS))];
    const weight = 1 + Number(event.more ?? 0);
    bar.all += weight;
    if (ALARMING.has(event.kind) && !short.has(event)) bar.loud += weight;
    bar.id ??= event.id;
  });
  const scale = (n) => (n ? 3 + 33 * Math.log1p(n) / Math.log1p(Math.max(...bars.map((bar) => bar.all))) : 0);
  return s('svg', {class: 'chart', viewBox: `0 0 ${BARS * 8} 40`, preserveAspectRatio: 'none',
    role: 'img', 'aria-label': `Events from ${clock(events[0].at)} to ${clock(events.at(-1).at)}`},
  s('line', {x1: 0, x2: BARS * 8, y1: 39.5, y2: 39.5}),
  bars.map((bar, i) => bar.all > 0 && s('g', {onclick: () => { location.hash = '#/events/' + bar.id; }},
    s('rect', {x: i * 8 + 1, width: 6, y: 39 - scale(bar.all), height: scale(bar.all)}),
    bar.loud > 0 && s('rect', {class: 'loud', x: i * 8 + 1, width: 6, y: 36, height: 3}))));
}
