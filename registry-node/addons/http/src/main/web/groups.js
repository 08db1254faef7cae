// Chooses the cards of the map. In a large mesh, what is wrong comes first, and hosts that are
// alike fold into groups.

import {SHORT_MILLIS} from '/fold.js';
import {count} from '/format.js';
import {MAX_LINES} from '/layout.js';
import {mesh} from '/mesh.js';
import {compare, first} from '/order.js';

/** This many hosts fit on one screen, so each has a card, which stays in its place. */
export const SMALL_MESH = 7;
/** More hosts with the same trouble fold into a group. */
const MAX_TROUBLED_CARDS = 4;
const MAX_HEALTHY_CARDS = 8;
/** A shorter difference between peers is usually a change on its way. */
const SYNC_MILLIS = 5000;

/** The worst first. */
const TROUBLES = ['orphaned', 'quarantined', 'silent', 'conflict', 'split', 'cut', 'cables unknown',
  'cables broken', 'out of sync', 'slowed'];
const OF_CABLES = {cut: 'cut', unknown: 'cables unknown', broken: 'cables broken', slowed: 'slowed'};

/**
 * Returns hosts and groups, beginning with the first host. Sets `trouble` on the hosts of a large mesh.
 * @param cables the links of the cables between the hosts
 * @param opened the keys of the groups that show their hosts
 */
export function cardsOf(hosts, cables, opened) {
  if (hosts.length <= SMALL_MESH) return hosts;
  markTroubles(hosts, cables);
  const fold = (key, some, noun) => (some.length > 1 ? group(key, some, noun, opened.has(key)) : some[0]);
  const byTrouble = Map.groupBy(hosts.slice(1), (host) => host.trouble);
  const troubled = TROUBLES.flatMap((trouble) => {
    const some = byTrouble.get(trouble) ?? [];
    return some.length > MAX_TROUBLED_CARDS ? fold(trouble, some, 'hosts') : some;
  });
  const healthy = byTrouble.get(undefined) ?? [];
  const alike = [...Map.groupBy(healthy, keyOf)].sort(([, a], [, b]) => b.length - a.length);
  const rest = new Set(alike.splice(MAX_HEALTHY_CARDS - 1).flatMap(([, some]) => some));
  const others = healthy.filter((host) => rest.has(host));
  return [hosts[0], ...troubled, ...alike.map(([key, some]) => fold(key, some, 'hosts')),
    ...others.length ? [fold('others', others, 'other hosts')] : []];
}

function markTroubles(hosts, cables) {
  const hasLasted = mesh.status?.spells.differingMs > SYNC_MILLIS;
  const found = hosts.map((host) => new Set([host.state, ...host.nodes.map((node) => node.state),
    (host.gossip !== 'out of sync' || hasLasted) && host.gossip]));
  // Each bad link counts against the end that has more of them, or against both. So a host that
  // is cut from all others stands out alone, and a silent host explains its own cables.
  const isSilent = (i) => found[i].has('silent') || found[i].has('quarantined');
  const bad = cables.filter(({ends, condition}) => condition in OF_CABLES && !ends.some(isSilent));
  const counts = hosts.map(() => 0);
  bad.forEach(({ends}) => ends.forEach((i) => counts[i]++));
  for (const {ends: [a, b], condition} of bad) {
    if (counts[a] >= counts[b]) found[a].add(OF_CABLES[condition]);
    if (counts[b] >= counts[a]) found[b].add(OF_CABLES[condition]);
  }
  hosts.forEach((host, i) => { host.trouble = TROUBLES.find((it) => found[i].has(it)); });
}

/** A node's name without its numbers, so that worker1 and worker2 are alike. */
const patternOf = (node) => node.name.replace(/\d+/g, '*');

/** Ignores new nodes next to older ones, or each rabbitmqctl would move its host to another card. */
function keyOf({state, nodes}) {
  const before = Date.now() - SHORT_MILLIS;
  const old = nodes.filter((node) => Date.parse(node.since) < before);
  return JSON.stringify([state, ...[...new Set((old.length ? old : nodes).map(patternOf))].sort()]);
}

function group(key, hosts, noun, isOpen) {
  const byPattern = Map.groupBy(hosts.flatMap((host) => host.nodes), patternOf);
  const lines = first(MAX_LINES, byPattern, ([a, x], [b, y]) => y.length - x.length || compare(a, b))
    .map(([pattern, nodes]) => ({
      name: nodes.every((it) => it.name === nodes[0].name) ? nodes[0].name : pattern,
      state: (nodes.find((it) => it.state === hosts[0].trouble) ?? nodes[0]).state,
      count: nodes.length,
    }));
  return {
    key, hosts, isOpen, name: `${count(hosts.length)} ${noun}`, trouble: hosts[0].trouble,
    state: hosts.some((host) => host.state === 'up') ? 'up' : hosts[0].state,
    lines, more: byPattern.size - lines.length,
  };
}
