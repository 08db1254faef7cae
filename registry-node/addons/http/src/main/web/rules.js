// The rules in force. The peer lists each rule as pairs of nodes or patterns, which this joins again.

import {isCut, mesh} from '/mesh.js';
import {compare} from '/order.js';

const isOpen = ({effect}) => effect === 'open';

/** Each is {id, pairs, effect, isCut, isOneWay}. */
export function rulesNow() {
  const sorted = mesh.cables.cuts.toSorted((a, b) => compare(a.low, b.low) || compare(a.high, b.high));
  return groupBy(sorted, (pair) => pair.rule).map((pairs) => {
    const {rule, lowToHigh, highToLow} = pairs[0];
    return {id: rule, pairs, effect: isOpen(lowToHigh) ? highToLow : lowToHigh,
      isCut: isCut(lowToHigh) || isCut(highToLow), isOneWay: isOpen(lowToHigh) || isOpen(highToLow)};
  });
}

/** Whom a rule affects: "a, b and c", "a to b, c", "a | b | c, d" or "within a, b, c". */
export function sidesOf(rule) {
  const groups = groupsOf(rule.pairs);
  const all = groups.flatMap((group) => group.names).sort(compare);
  if (rule.isOneWay) return groups.map(({names, targets}) => `${list(names)} to ${list(targets)}`).join('; ');
  const isComplete = groups.every(({names, targets}) => names.length + targets.length >= all.length);
  if (isComplete && !rule.isCut && (groups.length > 2 || rule.pairs.some((it) => it.low === it.high))) {
    return `within ${list(all)}`;
  }
  if (isComplete && groups.length > 2) return groups.map(({names}) => list(names)).join(' | ');
  const shown = new Set();
  return groups.flatMap(({names, targets}) => {
    const others = targets.filter((it) => !shown.has(it));
    names.forEach((it) => shown.add(it));
    return others.length > 0 ? [`${list(names)} and ${list(others)}`] : [];
  }).join('; ');
}

/** Joins the names whose traffic to the same targets is affected. */
function groupsOf(pairs) {
  const directions = pairs
    .flatMap(({low, high, lowToHigh, highToLow}) => [[low, high, lowToHigh], [high, low, highToLow]])
    .filter(([, , effect]) => !isOpen(effect));
  const senders = groupBy(directions, ([from]) => from)
    .map((its) => ({name: its[0][0], targets: [...new Set(its.map(([, to]) => to))].sort(compare)}))
    .sort((a, b) => compare(a.name, b.name));
  return groupBy(senders, ({targets}) => JSON.stringify(targets))
    .map((alike) => ({names: alike.map(({name}) => name), targets: alike[0].targets}));
}

const list = (names) => names.join(', ');

function groupBy(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return [...groups.values()];
}
