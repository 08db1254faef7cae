// The counts of cuts and cables. The header and the side panel both show these, so they cannot differ.

import {CONDITIONS, cablesNow} from '/conditions.js';
import {count, plural} from '/format.js';
import {silentRelays} from '/mesh.js';
import {rulesNow} from '/rules.js';
import {cableState} from '/words.js';

/** The rules in force. One rule may cover many cables, or none. */
export function cutCount() {
  const rules = rulesNow();
  const cut = rules.filter((rule) => rule.isCut).length;
  const slowed = rules.length - cut;
  return {value: cut ? `✂ ${count(cut)}` : '0', note: slowed ? `(and ${plural(slowed, 'slowdown')})` : '',
    alarm: cut > 0};
}

/** How many cables would survive a restart of their peers; empty if there are no cables. */
export function restartNote() {
  const all = cablesNow();
  const surviving = all.filter((cable) => cable.resumable).length;
  return all.length ? `${count(surviving)} of ${count(all.length)} would survive a restart of a peer.` : '';
}

export function cableCount() {
  const all = cablesNow().map((cable) => cable.condition);
  const parts = CONDITIONS.filter((it) => all.includes(it)).map((condition) =>
    `${count(all.filter((it) => it === condition).length)} ${cableState(condition)}`);
  const isPartial = silentRelays().length > 0;
  const detail = parts.length === 1 && all[0] === 'open' && !isPartial ? 'all open' : parts.join(', ');
  return {value: !isPartial ? count(all.length) : all.length ? `at least ${count(all.length)}` : 'unknown',
    note: detail && `(${detail})`, alarm: isPartial || all.some((it) => ['cut', 'unknown', 'broken'].includes(it))};
}
