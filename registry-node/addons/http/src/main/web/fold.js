// Folds the events of short-lived nodes. Scripts start a node for each command.

export const SHORT_MILLIS = 30_000;

/** Changes this close to an event of their peer belong to it: it appeared, returned or left. */
const WITH_PEER_MILLIS = 1000;

/** The events of the nodes that this peer saw start, and end soon after. */
export function shortLives(events) {
  const ofPeers = Map.groupBy(events.filter((it) => it.kind.startsWith('peer-')), (it) => it.peer);
  const isIndependentOfPeer = ({peer, millis}) =>
    !ofPeers.get(peer)?.some((it) => Math.abs(it.millis - millis) < WITH_PEER_MILLIS);
  const lives = new Map();
  const short = new Set();
  for (const event of events) {
    if (event.node === undefined) continue;
    const before = `${event.peer} ${event.was ?? event.node}`;
    const life = event.kind === 'registered' ? [] : lives.get(before);
    lives.delete(before);
    if (!life) continue;
    life.push(event);
    if (event.kind === 'registered' || event.kind === 'named') {
      lives.set(`${event.peer} ${event.node}`, life);
    } else if (event.kind === 'lost' && event.millis - life[0].millis < SHORT_MILLIS
        && isIndependentOfPeer(life[0]) && isIndependentOfPeer(event)) {
      life.forEach((it) => short.add(it));
    }
  }
  return short;
}

/**
 * Replaces each run of short lives with one line {id, at, folded}, so the order stays as it was.
 * A run in which no node ends is left as it is.
 */
export function fold(events, short) {
  const runs = [];
  events.forEach((event, i) => {
    if (short.has(event) && short.has(events[i - 1])) runs.at(-1).push(event);
    else runs.push([event]);
  });
  return runs.flatMap((run) => (short.has(run[0]) && run.some((it) => it.kind === 'lost')
    ? [{id: 'from-' + run[0].id, at: run.at(-1).at, folded: run}] : run));
}
