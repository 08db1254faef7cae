// The notice that this peer cannot write some of its files, with the reasons.

import {h, show} from '/dom.js';
import {plural} from '/format.js';
import {unwrittenFiles} from '/mesh.js';

export function unwritten() {
  const element = h('div', {class: 'notice unwritten', role: 'status', hidden: true});
  let last = '';

  function update() {
    const files = unwrittenFiles();
    const text = JSON.stringify(files);
    if (text === last) return;
    last = text;
    element.hidden = files.length === 0;
    show(element, files.length > 0 && [
      h('b', {class: 'alarm'}, `This peer cannot write ${plural(files.length, 'file')}.`),
      h('ul', {class: 'plain'}, files.map((it) => h('li', {},
        h('code', {}, it.path), ` (${it.reason}), so ${it.effect}.`))),
      h('div', {class: 'soft'}, 'What to do: make room on that disk, or let the peer’s user write there. '
        + 'The peer tries again every few seconds.')]);
  }

  return {element, update};
}
