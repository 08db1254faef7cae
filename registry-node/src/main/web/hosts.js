// What the map shows: hosts with their names, gossip with this peer, and cables.

import {cablesNow, worst} from '/conditions.js';
import {plural} from '/format.js';
import {hasRelay, hostOf, isCut, mesh, stateOf} from '/mesh.js';

/** The hosts of the mesh, this peer's first, and then hosts known only from mappings. */
export function hostsNow() {
  const hosts = mesh.peers.filter((peer) => peer.state !== 'left').map((peer) => ({
    name: hostOf(peer), names: peer.hosts, id: peer.id, state: peer.state, self: peer.self,
    relay: hasRelay(peer), nodes: [], mappings: 0,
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
      address: node.address, port: node.port});
    if (node.source === 'mapping') host.mappings++;
  }
  hosts.forEach((host) => host.nodes.sort((a, b) => (a.node < b.node ? -1 : 1)));
  return hosts.sort((a, b) => b.self - a.self
    || (a.state === 'elsewhere') - (b.state === 'elsewhere') || (a.name < b.name ? -1 : 1));
}

/** Returns a function that finds the index of the host of a node, a pattern or a host name. */
export function locator(hosts) {
  const byNode = new Map(hosts.flatMap((host, i) => host.nodes.map((node) => [node.node, i])));
  const byName = new Map(hosts.flatMap((host, i) => host.names.map((name) => [name, i])));
  return (what) => byNode.get(what) ?? byName.get(what.slice(what.lastIndexOf('@') + 1));
}

// A link is {ends: the indexes of two hosts, kind: its classes, words: its label}.

/** How each other peer answers this one. This peer does not know how they hear each other. */
export function gossipLinks(hosts) {
  if (!mesh.status || !hosts[0]?.self) return [];
  const groups = new Map(mesh.status.groups.flatMap((group, i) => group.peers.map((peer) => [peer.id, i])));
  return hosts.flatMap((host, i) => {
    const link = (kind, words) => [{ends: [0, i], kind: 'gossip ' + kind, words}];
    if (host.self || !host.id) return [];
    if (host.state === 'quarantined') return link('silent', 'ignored');
    if (host.state !== 'up' || mesh.status.silent.some((it) => it.id === host.id)) return link('silent', 'silent');
    if (!groups.has(host.id)) return []; // not asked yet
    return groups.get(host.id) === 0 ? link('agree', 'gossip, in sync') : link('differ', 'gossip, out of sync');
  });
}

/** Cables and orders, counted for each pair of hosts. Both ends may be the same host. */
export function cableLinks(hosts) {
  const locate = locator(hosts);
  const links = new Map();
  const link = (one, other) => {
    const ends = [locate(one), locate(other)].sort((a, b) => a - b);
    if (ends.includes(undefined)) return null;
    if (!links.has(String(ends))) links.set(String(ends), {ends, cables: [], orders: []});
    return links.get(String(ends));
  };
  cablesNow().forEach((cable) => link(cable.source, cable.target)?.cables.push(cable.condition));
  mesh.cables.cuts.forEach((cut) =>
    link(cut.low, cut.high)?.orders.push(isCut(cut.lowToHigh) || isCut(cut.highToLow) ? 'cut' : 'slowed'));
  return [...links.values()].map(({ends, cables, orders}) => {
    const condition = worst([...cables, ...orders]);
    return {ends, kind: 'cable ' + condition, words: label(condition, cables)};
  });
}

function label(condition, cables) {
  const some = cables.filter((it) => it === condition).length;
  const share = cables.length ? ` ${some} of ${cables.length}` : '';
  if (condition === 'cut') return '✂ cut' + share;
  if (condition === 'slowed') return '◒ slowed' + share;
  if (condition === 'open') return plural(some, 'cable');
  return `${some < cables.length ? share.trim() + ' cables' : plural(some, 'cable')} ${condition}`;
}
