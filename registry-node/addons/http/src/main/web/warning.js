// The notice that this peer may lack changes from other hosts.

import {h, show} from '/dom.js';

/** The same as a peer's warning, for a view whose data is pushed and so comes without one. */
export function fromStatus(status) {
  const hosts = [...status?.silent ?? [], ...status?.orphaned ?? []].map((it) => it.host || it.id);
  if (hosts.length === 0) return {};
  const named = hosts.length > 8 ? `${hosts.length} hosts` : hosts.join(', ');
  return {warning: {text: `this peer cannot reach ${named}. Changes made there may be missing here.`}};
}

export function warning() {
  const element = h('div', {class: 'notice warning', role: 'status', hidden: true});
  let last;

  /** Takes the peer's latest answer to a write or a listing. */
  function update(answer) {
    const text = answer.warning?.text;
    if (text === last) return;
    last = text;
    element.hidden = !text;
    show(element, text && [h('b', {class: 'alarm'}, 'Warning:'), ' ', text]);
  }

  return {element, update};
}
