// The notice that this peer has not joined its mesh, with the reasons.

import {h, show} from '/dom.js';
import {mesh} from '/mesh.js';

export function joining() {
  const element = h('div', {class: 'notice joining', role: 'status', hidden: true});
  let last = '';

  function update() {
    const {joined = true, joinProblems = []} = mesh.status ?? {};
    const text = JSON.stringify([joined, joinProblems]);
    if (text === last) return;
    last = text;
    element.hidden = joined;
    show(element, !joined && [
      h('b', {class: 'alarm'}, 'This peer has not joined its mesh.'), ' It may not know all hosts and nodes.',
      h('ul', {class: 'plain'}, joinProblems.map((it) => h('li', {},
        h('code', {}, it.target), `: ${it.text}`, h('div', {class: 'soft'}, 'What to do: ' + it.advice))))]);
  }

  return {element, update};
}
