// The panel that cuts, slows and fixes cables between two sides, and lists the orders in force.

import {CONDITIONS, cablesNow} from '/conditions.js';
import {h, show} from '/dom.js';
import {count, duration, plural} from '/format.js';
import {anyRelay, hasRelay, isCut, mesh, order} from '/mesh.js';
import {compare} from '/order.js';
import {confirmDialog} from '/write.js';

const TIMES = [['30s', '30 seconds'], ['2m', '2 minutes'], ['10m', '10 minutes'], ['1h', '1 hour'],
  ['ever', 'until fixed']];

const words = (effect) => (effect.effect === 'slow' ? `slowed by ${effect.latencyMs} ms`
  : {open: 'open', stall: 'cut', reset: 'cut by reset'}[effect.effect]);

export function effectOf(cut) {
  const [up, down] = [words(cut.lowToHigh), words(cut.highToLow)];
  return up === down ? up : `${cut.low} sends: ${up}, ${cut.high} sends: ${down}`;
}

/** @param onRelay returns whether any of the given hosts and nodes is on a host with a relay */
export function cablesPanel(sides, choose, onRelay) {
  const kind = h('select', {id: 'kind', onchange: () => update(new Set(['all']))},
    h('option', {value: 'stall'}, 'cut silently'), h('option', {value: 'reset'}, 'cut by reset'),
    h('option', {value: 'slow'}, 'slow'));
  const latency = h('input', {id: 'latency', type: 'text', value: '50ms', size: '7'});
  const lasts = h('select', {id: 'lasts'}, TIMES.map(([value, text]) => h('option', {value}, text)));
  lasts.value = '2m';
  const oneWay = h('input', {id: 'oneway', type: 'checkbox'});
  const field = (label, id, input) => h('div', {class: 'field'},
    h('span', {}, h('label', {for: id}, label)), input);
  const latencyField = field('By', 'latency', latency);
  const give = h('button', {id: 'give', class: 'main', onclick: () => confirm()}, 'Cut…');
  const chosen = h('div', {});
  const said = h('ul', {class: 'said', role: 'status', id: 'said'});
  const orders = h('div', {});
  const form = h('div', {},
    field('Effect', 'kind', kind), latencyField, field('For', 'lasts', lasts),
    field('One way', 'oneway', [oneWay, h('span', {class: 'soft'}, 'only what A sends')]),
    h('div', {class: 'bar'}, give,
      h('button', {onclick: () => run('fix', body(false)), id: 'fix'}, 'Fix'),
      h('button', {class: 'plain', onclick: () => { sides.clear(); choose(null); }}, 'Clear')));
  const noRelayWarning = h('p', {class: 'alarm'}, 'Neither side has a relay, so nothing between them can be cut.');
  const offer = h('section', {class: 'writes'}, h('h2', {}, 'Cut or slow'), chosen, noRelayWarning, form);
  const inForce = h('section', {}, h('h2', {}, 'Cables'), orders, said);
  const none = h('p', {class: 'empty none'}, 'No peer has a relay, so most connections between nodes '
    + 'bypass the mesh. To cut or slow them, start the peers with ', h('code', {}, '--relay all'), '.');
  const element = [offer, inForce, none];

  const of = (side) => [...sides].filter(([, it]) => it === side).map(([what]) => what);

  function body(withEffect) {
    const order = {left: of('A'), right: of('B')};
    if (!withEffect) return order;
    order.for = lasts.value;
    order.oneWay = oneWay.checked;
    if (kind.value === 'slow') order.latency = latency.value.trim();
    else order.treatment = kind.value;
    return order;
  }

  function confirm() {
    const order = body(true);
    const verb = kind.value === 'slow' ? 'Slow' : 'Cut';
    const time = TIMES.find(([value]) => value === order.for)[1];
    const sure = confirmDialog(`${verb} cables?`,
      `${verb} traffic ${order.oneWay ? 'from' : 'between'} ${order.left.join(', ')} `
      + `${order.oneWay ? 'to' : 'and'} ${order.right.join(', ')}, `
      + `${order.for === 'ever' ? 'until fixed' : 'for ' + time}. Nodes may lose contact.`,
      verb);
    sure.then((yes) => yes && run(verb.toLowerCase(), order));
  }

  /** Sends an order, and shows the outcome. */
  async function run(verb, order_) {
    show(said, h('li', {class: 'soft'}, 'Asking all relays…'));
    const answer = await order(verb, order_);
    if (!answer) {
      show(said, h('li', {}, 'Nothing was changed.'));
      return;
    }
    show(said, answer.ok
      ? [h('li', {}, {cut: 'Cut.', slow: 'Slowed.', fix: 'Fixed.'}[verb]),
        answer.body.remarks.map((it) => h('li', {class: 'soft'}, remark(it)))]
      : h('li', {class: 'alarm'}, 'Error: ' + answer.body.error));
  }

  function update(parts) {
    if (['all', 'peers', 'cables', 'status'].some((it) => parts.has(it))) {
      const isChosen = of('A').length > 0 && of('B').length > 0;
      noRelayWarning.hidden = !isChosen || onRelay([...sides.keys()]);
      give.disabled = !isChosen || !noRelayWarning.hidden;
      offer.hidden = !anyRelay();
      inForce.hidden = offer.hidden && mesh.cables.cuts.length === 0; // orders outlive relays
      none.hidden = !offer.hidden || !mesh.services || mesh.peers.length === 0 || !mesh.status?.joined;
    }
    if (parts.has('all') || offer.hidden) {
      latencyField.hidden = kind.value !== 'slow';
      give.textContent = kind.value === 'slow' ? 'Slow…' : 'Cut…';
      form.hidden = sides.size === 0;
      show(chosen, sides.size === 0
        ? h('p', {class: 'empty'}, 'Select hosts or nodes on the map: once for side A, twice for '
          + 'side B.')
        : ['A', 'B'].map((side) => h('div', {class: 'side'}, h('b', {}, side),
          of(side).length ? null : h('span', {class: 'soft'}, side === 'B'
            ? 'select it twice' : 'select it once'),
          h('ul', {}, of(side).map((what) => h('li', {}, what,
            h('button', {class: 'plain', 'aria-label': `Remove ${what}`, onclick: () => {
              sides.delete(what);
              choose(null);
            }}, 'remove')))))));
    }
    if (['all', 'cables', 'peers', 'time'].some((it) => parts.has(it))) showOrders();
  }

  let last = '';

  function showOrders() {
    const {at} = mesh.cables;
    const cuts = mesh.cables.cuts.toSorted((a, b) => compare(a.low, b.low) || compare(a.high, b.high));
    const silent = mesh.cables.silent.toSorted(compare);
    const cables = summary();
    const left = (cut) => (cut.remainingMs === undefined ? 'until fixed'
      : `${duration(cut.remainingMs - (Date.now() - at))} left`);
    const text = JSON.stringify([cuts.map((cut) => [cut.low, cut.high, effectOf(cut), left(cut), cut.writer]),
      cables, silent]);
    if (text === last) return;
    last = text;
    show(orders,
      h('p', {class: 'empty'}, cables),
      cuts.length > 0 && [
        h('ul', {class: 'orders'}, cuts.map((cut) => h('li', {},
          h('span', {class: 'pair'},
            h('span', {class: isCut(cut.lowToHigh) || isCut(cut.highToLow) ? 'alarm' : ''},
              isCut(cut.lowToHigh) || isCut(cut.highToLow) ? '✂ ' : '◒ '),
            `${cut.low} — ${cut.high}`),
          h('button', {class: 'plain writes', id: `fix-${cut.low}-${cut.high}`,
            'aria-label': `Fix ${cut.low} and ${cut.high}`,
            onclick: () => run('fix', {left: [cut.low], right: [cut.high]})}, 'fix'),
          h('small', {}, `${effectOf(cut)}, ${left(cut)}, by ${cut.writer}`)))),
        h('div', {class: 'bar writes'},
          h('button', {id: 'fixall', onclick: () => run('fix', {all: true})}, 'Fix all')),
      ],
      silent.length > 0 && h('p', {class: 'alarm'},
        `No cable report from ${plural(silent.length, 'peer')}: ${silent.join(', ')}`));
  }

  return {element, update};
}

function summary() {
  if (!mesh.peers.some((peer) => peer.self && hasRelay(peer))) return 'This peer has no relay, so it sees no cables.';
  const all = cablesNow().map((cable) => cable.condition);
  if (all.length === 0) return 'No connection runs through a relay now.';
  const parts = CONDITIONS.filter((it) => all.includes(it)).map((condition) =>
    `${count(all.filter((it) => it === condition).length)} ${condition}`);
  return `${plural(all.length, 'cable')}, ${all.every((it) => it === 'open') ? 'all open' : parts.join(', ')}.`
    + (all.includes('unknown') ? ' A cable is unknown while the peer at one end is silent.' : '');
}

function remark({kind, one, other}) {
  return {
    noCable: `No cable between ${one} and ${other} now; new ones will be affected.`
      + ' Ordinary nodes need relay = all on both hosts, and must reconnect if they connected before.',
    unattributed: `The source of the cable from ${one} to ${other} could not be identified.`,
    silent: `${one} did not report its cables.`,
  }[kind] ?? `${kind}: ${one} ${other}`;
}
