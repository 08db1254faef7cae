// The panel that cuts, slows and fixes cables between two sides, and lists the rules in force.

import {cablesNow} from '/conditions.js';
import {cableCount, cutCount, restartNote} from '/counts.js';
import {h, show} from '/dom.js';
import {count, duration} from '/format.js';
import {anyRelay, changeRules, hostOf, mesh, seesCables, silentRelays} from '/mesh.js';
import {first} from '/order.js';
import {rulesNow, sidesOf} from '/rules.js';
import {effectWords} from '/words.js';
import {confirmDialog} from '/write.js';

const MAX_SILENT = 6;
/** How long the outcome of a change is shown. */
const OUTCOME_MILLIS = 30000;

const TIMES = [['30s', '30 seconds'], ['2m', '2 minutes'], ['10m', '10 minutes'], ['1h', '1 hour'],
  ['ever', 'until fixed']];

const rate = (bytes) => (bytes >= 1e6 ? `${bytes / 1e6}MB/s` : `${bytes / 1e3}kB/s`);

function words({effect, latencyMs, jitterMs, bytesPerSecond}) {
  if (effect !== 'slow') return effectWords(effect);
  const delay = jitterMs ? `${latencyMs} to ${latencyMs + jitterMs}` : latencyMs;
  return [delay && `delayed by ${delay} ms`, bytesPerSecond && `limited to ${rate(bytesPerSecond)}`]
    .filter(Boolean).join(' and ');
}

/** What a rule does to the traffic between two sides, given the phrase for each direction. */
export const traffic = (low, high, up, down) =>
  (up === down ? `traffic ${up}` : `traffic from ${low} ${up}, from ${high} ${down}`);

export const effectOf = (cut) => traffic(cut.low, cut.high, words(cut.lowToHigh), words(cut.highToLow));

/** @param onRelay returns whether any of the given hosts and nodes is on a host with a relay */
export function cablesPanel(sides, choose, onRelay) {
  const kind = h('select', {id: 'kind', onchange: () => update(new Set(['all']))},
    h('option', {value: 'stall'}, 'cut: block all traffic'),
    h('option', {value: 'reset'}, 'cut: close at once'),
    h('option', {value: 'slow'}, 'slow: delay or limit traffic'));
  const latency = h('input', {id: 'latency', type: 'text', placeholder: 'such as 50 ms', size: '14'});
  const bandwidth = h('input', {id: 'bandwidth', type: 'text', placeholder: 'such as 500 kB/s', size: '14'});
  const lasts = h('select', {id: 'lasts'}, TIMES.map(([value, text]) => h('option', {value}, text)));
  lasts.value = '2m';
  const oneWay = h('input', {id: 'oneway', type: 'checkbox'});
  const field = (label, id, input) => h('div', {class: 'field'},
    h('span', {}, h('label', {for: id}, label)), input);
  const latencyField = field('Latency', 'latency', latency);
  const bandwidthField = field('Bandwidth', 'bandwidth', bandwidth);
  const give = h('button', {id: 'give', class: 'main'}, 'Cut…');
  const chosen = h('div', {});
  const fix = h('button', {type: 'button', onclick: () => run('fix', body(false)), id: 'fix'}, 'Fix');
  const said = h('ul', {class: 'said', role: 'status', id: 'said', tabindex: '-1'});
  const listing = h('div', {});
  const form = h('form', {onsubmit: confirm},
    field('Effect', 'kind', kind), latencyField, bandwidthField, field('For', 'lasts', lasts),
    field('One way', 'oneway', [oneWay, h('span', {class: 'soft'}, 'only what A sends')]),
    h('div', {class: 'bar'}, give, fix,
      h('button', {type: 'button', class: 'plain', onclick: () => { sides.clear(); choose(null); }}, 'Clear')));
  const noRelayWarning = h('p', {class: 'alarm'}, 'Neither side has a relay, so nothing between them can be cut.');
  const offer = h('section', {class: 'writes'}, h('h2', {}, 'Cut or slow'), chosen, noRelayWarning, form);
  const inForce = h('section', {}, said, listing);
  const none = h('p', {class: 'empty none'}, 'No peer has a relay, so most connections between nodes '
    + 'bypass the mesh. To cut or slow them, start the peers with ', h('code', {}, '--relay all'), '.');
  const element = [offer, inForce, none];

  const of = (side) => [...sides].filter(([, it]) => it === side).map(([what]) => what);

  function body(withEffect) {
    const rule = {left: of('A'), right: of('B')};
    if (!withEffect) return rule;
    rule.for = lasts.value;
    rule.oneWay = oneWay.checked;
    if (kind.value !== 'slow') return {...rule, treatment: kind.value};
    // JSON leaves out the fields that are undefined.
    return {...rule, latency: latency.value.trim() || undefined, bandwidth: bandwidth.value.trim() || undefined};
  }

  function confirm(event) {
    event.preventDefault();
    const rule = body(true);
    const values = [rule.latency && `latency ${rule.latency}`, rule.bandwidth && `bandwidth ${rule.bandwidth}`]
      .filter(Boolean).join(' and ');
    if (kind.value === 'slow' && !values) {
      say(h('li', {class: 'alarm'}, 'Error: enter a latency, a bandwidth or both.'));
      return;
    }
    const verb = kind.value === 'slow' ? 'Slow' : 'Cut';
    const time = TIMES.find(([value]) => value === rule.for)[1];
    const sure = confirmDialog(`${verb} cables?`,
      `${verb} traffic ${rule.oneWay ? 'from' : 'between'} ${rule.left.join(', ')} `
      + `${rule.oneWay ? 'to' : 'and'} ${rule.right.join(', ')}, `
      + `${rule.for === 'ever' ? 'until fixed' : 'for ' + time}${values && ', with ' + values}. `
      + 'Nodes may lose contact.',
      verb);
    sure.then((yes) => yes && run(verb.toLowerCase(), rule));
  }

  let saidUntil = Infinity;

  /** Sends a change, and shows the outcome. */
  async function run(verb, change) {
    saidUntil = Infinity;
    show(said, h('li', {class: 'soft'}, 'Asking all relays…'));
    say(outcome(verb, await changeRules(verb, change)));
    showRules();
    // The button that was pressed may have gone with its rule.
    if (document.activeElement === document.body) said.focus({preventScroll: true});
  }

  function say(lines) {
    show(said, lines);
    saidUntil = Date.now() + OUTCOME_MILLIS;
    said.querySelector('.alarm')?.scrollIntoView({block: 'nearest'});
  }

  function update(parts) {
    if (Date.now() > saidUntil) show(said);
    if (['all', 'peers', 'cables', 'status'].some((it) => parts.has(it))) {
      const isChosen = of('A').length > 0 && of('B').length > 0;
      noRelayWarning.hidden = !isChosen || onRelay([...sides.keys()]);
      fix.disabled = !isChosen;
      give.disabled = !isChosen || !noRelayWarning.hidden;
      offer.hidden = !anyRelay();
      inForce.hidden = offer.hidden && mesh.cables.cuts.length === 0; // rules outlive relays
      none.hidden = !offer.hidden || !mesh.services || mesh.peers.length === 0 || !mesh.status?.joined;
    }
    if (parts.has('all') || parts.has('names') || offer.hidden) {
      latencyField.hidden = kind.value !== 'slow';
      bandwidthField.hidden = latencyField.hidden;
      give.textContent = kind.value === 'slow' ? 'Slow…' : 'Cut…';
      form.hidden = sides.size === 0;
      show(chosen, sides.size === 0
        ? h('p', {class: 'empty'}, 'Click hosts or nodes on the map: once to put them on side A, twice for '
          + 'side B.')
        : ['A', 'B'].map((side) => h('div', {class: 'side'}, h('b', {}, side),
          of(side).length ? null : h('span', {class: 'soft'}, side === 'B'
            ? 'click a host or node twice' : 'click a host or node once'),
          h('ul', {}, of(side).map((what) => h('li', {}, what,
            isGone(what) && h('span', {class: 'alarm'}, 'no longer listed'),
            h('button', {class: 'plain', 'aria-label': `Remove ${what}`, onclick: () => {
              sides.delete(what);
              choose(null);
            }}, 'remove')))))));
    }
    if (['all', 'cables', 'peers', 'status', 'names', 'time'].some((it) => parts.has(it))) showRules();
  }

  let last = '';

  function showRules() {
    const {at} = mesh.cables;
    const cables = seesCables() && at && cableCount();
    const restart = cables ? restartNote() : '';
    const gaps = gapsNow();
    const left = (cut) => (cut.remainingMs === undefined ? 'until fixed'
      : `${duration(cut.remainingMs - (Date.now() - at))} left`);
    const rules = rulesNow().map((rule) => ({id: rule.id, isCut: rule.isCut, sides: sidesOf(rule),
      details: `traffic ${words(rule.effect)}${rule.isOneWay ? ' one way' : ''}, ${left(rule.pairs[0])}, `
        + `set on ${rule.pairs[0].writer}`, unconfirmed: unconfirmedBy(rule.pairs[0]).join(', ')}));
    const text = JSON.stringify([rules, cables, restart, gaps]);
    if (text === last) return;
    last = text;
    show(listing,
      cables ? heading('Cables', cables) : h('h2', {}, 'Cables'),
      h('p', {class: 'empty'}, 'A cable is a connection between two nodes that runs through a peer’s relay. ',
        restart),
      gaps.map((gap) => h('p', {class: 'gap'}, gap)),
      heading('Cuts in force', cutCount()),
      rules.length > 0 && [
        h('ul', {class: 'rules'}, rules.map((rule) => h('li', {id: `rule-${rule.id}`},
          h('span', {class: 'pair', title: `rule ${rule.id}`},
            h('span', {class: rule.isCut && 'alarm'}, rule.isCut ? '✂ ' : '◒ '), rule.sides),
          h('button', {class: 'plain writes', id: `fix-${rule.id}`, 'aria-label': `Fix ${rule.sides}`,
            onclick: () => run('fix', {rule: rule.id})}, 'fix'),
          h('small', {}, rule.details,
            rule.unconfirmed && h('span', {class: 'alarm'}, `, not confirmed by ${rule.unconfirmed}`))))),
        h('div', {class: 'bar writes'},
          h('button', {id: 'fixall', onclick: () => run('fix', {all: true})}, 'Fix all')),
      ]);
  }

  return {element, update};
}

const isGone = (what) => what.includes('@') && !mesh.names.has(what);

/** The silent hosts that have not been heard since a rule was made. */
const unconfirmedBy = ({when}) => silentRelays().filter((host) => !mesh.peers.some((peer) =>
  hostOf(peer) === host && peer.lastHeardMs < mesh.peersAt - Date.parse(when)));

const heading = (title, {value, note, alarm}) =>
  h('h2', {class: 'count'}, title + ': ', h('span', {class: alarm && 'alarm'}, value, note && ' ' + note));

/** What this peer does not know of the cables, and why. */
function gapsNow() {
  if (!seesCables()) return ['This peer has no relay, so it sees no cables.'];
  const silent = silentRelays();
  const hosts = first(MAX_SILENT, silent).join(', ')
    + (silent.length > MAX_SILENT ? ` and ${count(silent.length - MAX_SILENT)} more` : '');
  return [
    silent.length > 0 && `No answer from ${hosts}, so there may be more cables to nodes there.`,
    cablesNow().some((cable) => cable.condition === 'unknown')
      && 'An unknown cable may or may not still work, because the peer at one end is not answering.',
  ].filter(Boolean);
}

function outcome(verb, answer) {
  if (!answer) return h('li', {}, 'Nothing was changed.');
  if (!answer.ok) return h('li', {class: 'alarm'}, 'Error: ' + answer.body.error);
  const {remarks, removed, remaining = []} = answer.body;
  const notes = [...remarks.map(remark), ...remaining.map((it) => `A wider rule remains: ${it.text}`)];
  return [h('li', {}, {cut: 'Cut.', slow: 'Slowed.', fix: removed === 0 ? 'Nothing to fix.' : 'Fixed.'}[verb]),
    notes.map((it) => h('li', {class: 'soft'}, it))];
}

function whyNoCable(side) {
  const node = mesh.names.get(side);
  if (node?.state === 'orphaned' || silentRelays().includes(side.split('@')[1])) {
    return `The peer of ${side} is not answering.`;
  }
  return node || /[*?]/.test(side) ? null : `${side} is not listed now.`;
}

function remark({kind, one, other}) {
  return {
    noCable: `No cable between ${one} and ${other} now; new ones will be affected. `
      + (whyNoCable(one) ?? whyNoCable(other)
        ?? "Ordinary nodes need relay = all on the called node's host, and must reconnect after that."),
    unattributed: `The relay cannot tell which node opened the cable from ${one} to ${other}, so this may miss it.`,
    silent: `${one} did not answer, so its cables may not be affected yet.`,
  }[kind] ?? `${kind}: ${one} ${other}`;
}
