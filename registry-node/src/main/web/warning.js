// The notice that this peer may lack changes from other hosts.

import {h, show} from '/dom.js';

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
