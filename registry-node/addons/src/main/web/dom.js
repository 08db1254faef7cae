// Creates the page's elements. Text never becomes markup: strangers choose the names of nodes.

const SVG = 'http://www.w3.org/2000/svg';

function fill(element, props, children) {
  for (const [key, value] of Object.entries(props ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (key.startsWith('on')) element.addEventListener(key.slice(2), value);
    else if (key === 'value' || key === 'checked' || key === 'disabled') element[key] = value;
    else element.setAttribute(key, value === true ? '' : value);
  }
  append(element, children);
  return element;
}

function append(element, children) {
  for (const child of children.flat(Infinity)) {
    if (child === undefined || child === null || child === false) continue;
    element.append(child instanceof Node ? child : document.createTextNode(String(child)));
  }
}

/** Creates an HTML element: h('a', {href: '#/'}, 'Map'). */
export const h = (name, props, ...children) => fill(document.createElement(name), props, children);

/** Creates an SVG element. */
export const s = (name, props, ...children) =>
  fill(document.createElementNS(SVG, name), props, children);

/** Replaces the content of an element; keeps the focus by id. */
export function show(element, ...children) {
  const focused = document.activeElement?.id;
  element.replaceChildren();
  append(element, children);
  if (focused && document.activeElement === document.body) {
    document.getElementById(focused)?.focus({preventScroll: true});
  }
}

export const SHAPES = {
  up: '●', mapped: '◇', orphaned: '◐', left: '○', quarantined: '⊘', conflict: '◆',
  open: '●', waiting: '◌', broken: '⊘', unknown: '?', slowed: '◒', cut: '✂',
};

export const isAlarming = (word) => !['up', 'mapped', 'open', 'waiting', 'slowed'].includes(word);

/** Shows a state as a shape and a phrase. */
export function state(word, phraseOf) {
  return h('span', {class: 'state' + (isAlarming(word) ? ' alarm' : '')},
    h('span', {class: 'glyph', 'aria-hidden': 'true'}, SHAPES[word] ?? '·'), phraseOf(word));
}

export const nodePage = (node) => '#/node/' + encodeURIComponent(node);

export const nodeLink = (node) => h('a', {href: nodePage(node)}, node);
