// The cables of the mesh, and the condition of each as far as this peer knows it.

import {isCut, mesh, pairOf} from '/mesh.js';

/** The worst first. */
export const CONDITIONS = ['cut', 'unknown', 'broken', 'waiting', 'slowed', 'open'];

export const worst = (conditions) => CONDITIONS.find((it) => conditions.includes(it));

/** One cable for each pair of nodes, although the relays of both hosts list it. */
export function cablesNow() {
  const isSilent = silence();
  const byPair = new Map();
  for (const cable of mesh.cables.cables) {
    const pair = pairOf(cable);
    const row = {...cable, condition: conditionOf(cable, isSilent)};
    byPair.set(pair, byPair.has(pair) ? merged(byPair.get(pair), row) : row);
  }
  for (const cable of mesh.cables.lastSeen ?? []) {
    if (!byPair.has(pairOf(cable))) byPair.set(pairOf(cable), {...cable, condition: 'unknown'});
  }
  return [...byPair.values()];
}

/** Joins two rows of one pair of nodes. Each relay reports only the direction that it slows. */
function merged(one, other) {
  const [main, rest] = worst([one.condition, other.condition]) === other.condition ? [other, one] : [one, other];
  const [toTarget, toSource] = rest.source === main.source ? [rest.toTarget, rest.toSource]
    : [rest.toSource, rest.toTarget];
  const either = (first, second) => (first.effect === 'open' ? second : first);
  return {...main, toTarget: either(main.toTarget, toTarget), toSource: either(main.toSource, toSource)};
}

/** A relay keeps a cable to an unplugged host until TCP gives up, so the state that it reports is not enough. */
function conditionOf({source, target, state, toTarget, toSource}, isSilent) {
  if (isCut(toTarget) || isCut(toSource)) return 'cut';
  if (isSilent(source) || isSilent(target)) return 'unknown';
  if (state !== 'joined') return state;
  return toTarget.effect === 'slow' || toSource.effect === 'slow' ? 'slowed' : 'open';
}

/** Returns a test of whether a node's host has peers, none of which answers. */
function silence() {
  const answers = (peer) => peer.state !== 'orphaned'
    && !mesh.status?.silent.some((it) => it.id === peer.id)
    && !mesh.cables.silent.some((it) => it.includes(peer.id));
  const peers = mesh.peers.filter((peer) => peer.state !== 'left');
  const keys = (some) => new Set(some.flatMap((peer) => [peer.id, ...peer.hosts]));
  const [known, heard] = [keys(peers), keys(peers.filter(answers))];
  return (node) => {
    const key = mesh.names.get(node)?.peer ?? node.slice(node.lastIndexOf('@') + 1);
    return known.has(key) && !heard.has(key);
  };
}
