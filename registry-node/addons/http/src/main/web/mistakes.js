// The notice that nodes of this peer cannot connect to others, with the reasons that they give.

import {h, show} from '/dom.js';
import {plural} from '/format.js';
import {nodeMistakes, mistakenNodes} from '/mesh.js';

export function mistakes() {
  const element = h('div', {class: 'notice mistakes', role: 'status', hidden: true});
  let last = '';

  function update() {
    const all = nodeMistakes();
    const text = JSON.stringify(all);
    if (text === last) return;
    last = text;
    element.hidden = all.length === 0;
    show(element, all.length > 0 && [
      h('b', {class: 'alarm'}, `${plural(mistakenNodes(), 'node')} of this host cannot connect.`),
      h('ul', {class: 'plain'}, all.map((it) => h('li', {},
        `${it.text}.`, h('div', {class: 'soft'}, it.advice))))]);
  }

  return {element, update};
}
