// The map of hosts, gossip and cables. With a relay, selected hosts and nodes form the two sides of
// an order.

import {groupBox, hostBox} from '/box.js';
import {cablesPanel} from '/cables.js';
import {cablesNow} from '/conditions.js';
import {SHAPES, h, s, show} from '/dom.js';
import {SMALL_MESH, cardsOf} from '/groups.js';
import {cableLinks, gossipLinks, hostsNow, locator} from '/hosts.js';
import {joining} from '/joining.js';
import {warning} from '/warning.js';
import {path, place, tagPlace, shapeLinks} from '/layout.js';
import {anyRelay, mesh} from '/mesh.js';
import {sharedPanel} from '/shared.js';
import {mistakes} from '/mistakes.js';
import {unwritten} from '/unwritten.js';

const PAUSE_MILLIS = 250;

export function mapView() {
  /** 'A' or 'B' for each selected host or full node name. */
  const sides = new Map();
  /** The keys of the groups that show their hosts. */
  const opened = new Set();
  const join = joining();
  const behind = warning();
  const files = unwritten();
  const apart = mistakes();
  const drawing = h('div', {});
  const shared = sharedPanel(highlight);
  const cables = cablesPanel(sides, choose, onRelay);
  const element = [join.element, behind.element, files.element, apart.element, h('div', {class: 'columns'},
    h('section', {'aria-label': 'Map'}, drawing),
    h('aside', {class: 'panel', 'aria-label': 'Cables and names'}, cables.element, shared.element))];
  // The map is drawn in the screen's own pixels, so that its text keeps its size on a phone.
  const sizes = new ResizeObserver(scheduleRedraw);
  sizes.observe(drawing);
  let hosts = [];
  let highlighted = null;
  let last = '';
  let redrawTimer = null;

  function choose(what) {
    if (what !== null) {
      const next = {undefined: 'A', A: 'B', B: null}[sides.get(what)];
      if (next) sides.set(what, next);
      else sides.delete(what);
    }
    update(new Set(['all']));
  }

  function toggle(key) {
    if (!opened.delete(key)) opened.add(key);
    redraw();
  }

  /** Whether any of these hosts, or of the hosts of these nodes, has a relay. */
  function onRelay(all) {
    const locate = locator(hosts);
    return all.some((what) => hosts[locate(what)]?.relay);
  }

  /** Marks the nodes with a name; null marks none. */
  function highlight(name) {
    highlighted = name;
    drawing.querySelectorAll('[data-name]').forEach((it) => it.classList.toggle('lit', it.dataset.name === name));
  }

  function update(parts) {
    if (parts.has('names')) scheduleRedraw(); // thousands of names may change at once
    if (['all', 'peers', 'cables', 'status'].some((part) => parts.has(part))) redraw();
    cables.update(parts);
  }

  function scheduleRedraw() {
    redrawTimer ??= setTimeout(redraw, PAUSE_MILLIS);
  }

  function redraw() {
    clearTimeout(redrawTimer);
    redrawTimer = null;
    hosts = hostsNow();
    join.update();
    behind.update(mesh.cables);
    files.update();
    apart.update();
    shared.update();
    const choice = anyRelay() && !mesh.readOnly ? {sides, choose} : null;
    if (!choice) sides.clear();
    const cablesOfMesh = cablesNow();
    const betweenHosts = cableLinks(hosts, cablesOfMesh);
    const cards = cardsOf(hosts, betweenHosts, opened);
    const betweenCards = cards === hosts ? betweenHosts : cableLinks(cards, cablesOfMesh);
    // Among many cards, lines that say that all is well would hide the others.
    const isCrowded = cards.length > SMALL_MESH;
    const links = [...betweenCards, ...gossipLinks(cards)].filter((link) => !isCrowded || link.kind !== 'gossip agree');
    const width = drawing.clientWidth;
    const text = JSON.stringify([width, links, choice && [...sides], cards],
      (key, value) => (key === 'nodes' ? undefined : value)); // cards show only their lines
    if (text === last) return;
    last = text;
    show(drawing, mesh.peers.length ? [draw(cards, links, width, choice, toggle), legend(hosts, links, isCrowded)]
      : h('p', {class: 'empty'}, 'Asking the peer…'));
    highlight(highlighted);
  }

  function close() {
    clearTimeout(redrawTimer);
    sizes.disconnect();
  }

  return {element, update, close, showsCables: true};
}

function draw(cards, links, width, choice, toggle) {
  const between = links.filter(({ends}) => ends[0] !== ends[1]).sort((a, b) => isOrdinary(a) - isOrdinary(b));
  const pairs = between.map(({ends}) => ends.map((i) => cards[i]));
  const {rows, height} = place(cards, pairs, width);
  const shapes = shapeLinks(pairs, rows);
  const title = (i) => s('title', {}, `${pairs[i][0].name} and ${pairs[i][1].name}: ${between[i].words}`);
  const line = (link, i) => s('path', {class: link.kind, d: path(shapes[i])}, title(i));
  return s('svg', {class: 'map', viewBox: `0 0 ${width} ${height}`, role: 'group',
    'aria-label': 'Hosts and their names'},
  between.map((link, i) => isOrdinary(link) && line(link, i)),
  between.map((link, i) => !isOrdinary(link) && line(link, i)), // on top, where lines share a gap
  cards.map((card) => (card.hosts ? groupBox(card, choice, toggle) : hostBox(card, choice))),
  tags(between, shapes, title));
}

const isOrdinary = ({kind}) => kind === 'cable open' || kind.startsWith('gossip');

/**
 * Always labels cables that are not open; other links only where there is room. Among cables,
 * healthy gossip needs no label.
 */
function tags(links, shapes, title) {
  const taken = [];
  const hasCables = links.some(({kind}) => kind.startsWith('cable'));
  return links.map((link, i) => {
    if (hasCables && link.kind === 'gossip agree') return null;
    const tag = tagPlace(shapes[i], link.words.length * 6.4 + 14, taken, !isOrdinary(link));
    if (!tag) return null;
    taken.push(tag);
    const {x, y, width} = tag;
    const kind = link.kind.replace('cable ', '').replace('gossip ', 'of-gossip ');
    return s('g', {}, title(i),
      s('rect', {class: `tag ${kind}`, x: x - width / 2, y: y - 10, width, height: 20, rx: 10}),
      s('text', {class: `tagtext ${kind}`, x, y: y + 4, 'text-anchor': 'middle'}, link.words));
  });
}

const NODE_MARKS = {
  orphaned: 'node whose peer is not answering', conflict: 'name with conflicting entries',
  split: 'node that lacks connections of its cluster', drained: 'node that has stepped out of its cluster',
};

function legend(hosts, links, isCrowded) {
  const has = (kind) => links.some((link) => link.kind.startsWith(kind));
  const item = (mark, words) => h('li', {}, mark, ' ', words);
  return h('ul', {class: 'legend'},
    hosts.some((host) => host.nodes.length > host.mappings) && item('●', 'registered node'),
    hosts.some((host) => host.mappings) && item('◇', 'mapping: an address added by hand'),
    Object.entries(NODE_MARKS).map(([state, words]) =>
      hosts.some((host) => host.nodes.some((node) => node.state === state)) && item(SHAPES[state], words)),
    has('gossip agree') && item(h('i', {class: 'of-gossip'}), 'the two peers have the same data'),
    has('cable') && item(h('i', {}), 'cables: connections between nodes through a relay'),
    isCrowded && h('li', {}, 'hosts whose peer agrees with this one have no line'));
}
