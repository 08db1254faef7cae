// What the map shows: hosts with their names, gossip with this peer, and cables.

import {worst} from '/conditions.js';
import {SHAPES, isAlarming} from '/dom.js';
import {count, plural} from '/format.js';
import {MAX_LINES} from '/layout.js';
import {hasRelay, hostOf, isCut, mesh, seesCables, silentRelays, stateOf} from '/mesh.js';
import {compare, first} from '/order.js';
import {cableState} from '/words.js';

/** The hosts of the mesh, this peer's first, and then hosts known only from mappings. */
export function hostsNow() {
  const gossipOf = gossip();
  const hosts = mesh.peers.filter((peer) => peer.state !== 'left').map((peer) => ({
    name: hostOf(peer), names: peer.hosts, id: peer.id, state: peer.state, self: peer.self,
    relay: hasRelay(peer), gossip: gossipOf(peer), nodes: [], mappings: 0,
  }));
  const byId = new Map(hosts.map((host) => [host.id, host]));
  const byName = new Map(hosts.flatMap((host) => host.names.map((name) => [name, host])));
  for (const node of mesh.names.values()) {
    let host = byId.get(node.peer) ?? byName.get(node.host);
    if (!host) {
      host = {name: node.host, names: [node.host], state: 'elsewhere', self: false, nodes: [], mappings: 0};
      hosts.push(host);
      byName.set(node.host, host);
    }
    host.nodes.push({node: node.node, name: node.name, host: node.host, state: stateOf(node),
      address: node.address, port: node.port, since: node.since});
    if (node.source === 'mapping') host.mappings++;
  }
  for (const host of hosts) {
    host.lines = first(MAX_LINES, host.nodes,
      (a, b) => isAlarming(b.state) - isAlarming(a.state) || compare(a.node, b.node));
    host.more = host.nodes.length - host.lines.length;
  }
  return hosts.sort((a, b) => b.self - a.self
    || (a.state === 'elsewhere') - (b.state === 'elsewhere') || compare(a.name, b.name));
}

/** Returns a function that says how a peer answers this one: a key of GOSSIP, or null if not asked. */
function gossip() {
  const groups = new Map(mesh.status?.groups.flatMap((group, i) => group.peers.map((peer) => [peer.id, i])));
  const silent = new Set(mesh.status?.silent.map((peer) => peer.id));
  return (peer) => {
    if (!mesh.status || peer.self) return null;
    if (peer.state === 'quarantined') return 'ignored';
    if (peer.state !== 'up' || silent.has(peer.id)) return 'silent';
    if (!groups.has(peer.id)) return null;
    return groups.get(peer.id) === 0 ? 'in sync' : 'out of sync';
  };
}

/** A card of the map is a host, or a group of hosts. */
const hostsOf = (card) => card.hosts ?? [card];

/** Returns a function that finds the index of the card of a node, a pattern or a host name. */
export function locator(cards) {
  const [byNode, byName] = [new Map(), new Map()];
  cards.forEach((card, i) => hostsOf(card).forEach((host) => {
    host.nodes.forEach((node) => byNode.set(node.node, i));
    host.names.forEach((name) => byName.set(name, i));
  }));
  return (what) => byNode.get(what) ?? byName.get(what.slice(what.lastIndexOf('@') + 1));
}

// A link is {ends: the indexes of two cards, kind: its classes, words: its label}.

/** For each answer, the worst first: its class, and its label for all peers of a card and for some. */
const GOSSIP = {
  ignored: {kind: 'silent', all: 'peer ignored', some: 'ignored'},
  silent: {kind: 'silent', all: 'no answer', some: 'not answering'},
  'out of sync': {kind: 'differ', all: 'peers disagree', some: 'with different data'},
  'in sync': {kind: 'agree', all: 'peers agree'},
};

/** How the peers of each card answer this one. This peer does not know how they hear each other. */
export function gossipLinks(cards) {
  if (!cards[0]?.self) return [];
  return cards.flatMap((card, i) => {
    const answers = hostsOf(card).map((host) => host.gossip).filter(Boolean);
    const answer = Object.keys(GOSSIP).find((it) => answers.includes(it));
    if (!answer) return [];
    const some = answers.filter((it) => it === answer).length;
    const words = some < answers.length ? `${some} of ${answers.length} ${GOSSIP[answer].some}` : GOSSIP[answer].all;
    return [{ends: [0, i], kind: 'gossip ' + GOSSIP[answer].kind, words}];
  });
}

/** Counts cables and rules for each pair of cards. Sets `inside` on a card that has both ends. */
export function cableLinks(cards, cablesOfMesh) {
  const locate = locator(cards);
  const links = new Map();
  const link = (one, other) => {
    const ends = [locate(one), locate(other)].sort((a, b) => a - b);
    if (ends.includes(undefined)) return null;
    if (!links.has(String(ends))) links.set(String(ends), {ends, cables: [], rules: []});
    return links.get(String(ends));
  };
  cablesOfMesh.forEach((cable) => link(cable.source, cable.target)?.cables.push(cable.condition));
  for (const {low, high, lowToHigh, highToLow} of mesh.cables.cuts) {
    // If both sides are on any host, only the cables show the rule: lines would join all cards.
    const [one, other] = locate(low) === undefined ? [high, low] : [low, high];
    const others = locate(other) === undefined
      ? matchingCards(cards, other).filter((it) => locate(it) !== locate(one)) : [other];
    others.forEach((it) => link(one, it)?.rules.push(isCut(lowToHigh) || isCut(highToLow) ? 'cut' : 'slowed'));
  }
  // Only a silent host's relay knows the cables from this host to it, so there may be some.
  const unseen = new Set(seesCables() ? silentRelays().map((host) => link(cards[0].name, host)) : []);
  return [...links.values()].map((it) => {
    const {ends, cables, rules} = it;
    const condition = worst([...cables, ...rules, unseen.has(it) && 'unknown']);
    const counted = {ends, condition, kind: 'cable ' + condition, words: label(condition, cables)};
    if (ends[0] === ends[1]) cards[ends[0]].inside = counted;
    return counted;
  });
}

/** A node of each card whose peers have one that matches a pattern such as `db@*`. */
function matchingCards(cards, pattern) {
  const source = pattern.replace(/[^\w*?@]/g, '\\$&').replace(/\*+/g, '.*').replaceAll('?', '.');
  const expression = new RegExp(`^${source}$`);
  return cards.flatMap((card) => hostsOf(card).flatMap((host) => (host.id ? host.nodes : []))
    .find((it) => expression.test(it.node))?.node ?? []);
}

function label(condition, cables) {
  const shape = condition === 'cut' || condition === 'slowed' ? SHAPES[condition] + ' ' : '';
  if (condition === 'open') return plural(cables.length, 'cable');
  if (cables.includes(condition)) return shape + share(condition, cables);
  if (!shape) return 'cables unknown';
  // A rule that affects none of the cables must not hide them.
  return shape + condition + (cables.length ? `, ${share(worst(cables), cables)}` : '');
}

function share(condition, cables) {
  const some = cables.filter((it) => it === condition).length;
  const part = some < cables.length ? `${count(some)} of ` : '';
  return `${part}${plural(cables.length, 'cable')} ${cableState(condition)}`;
}
