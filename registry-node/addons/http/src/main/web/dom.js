// Creates the page's elements. Text never becomes markup: strangers choose the names of nodes.

import {shortAddresses} from '/format.js';

const SVG = 'http://www.w3.org/2000/svg';

/** The event handlers of each element, by type. They are kept here so that `show` can replace them. */
const handlers = new WeakMap();

const dispatch = (event) => handlers.get(event.currentTarget)?.[event.type]?.(event);

function listen(element, byType) {
  handlers.set(element, byType);
  for (const type in byType) element.addEventListener(type, dispatch);
}

function fill(element, props, children) {
  let byType;
  for (const [key, value] of Object.entries(props ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (key.startsWith('on')) byType = {...byType, [key.slice(2)]: value};
    else if (key === 'value' || key === 'checked' || key === 'disabled') element[key] = value;
    else element.setAttribute(key, value === true ? '' : value);
  }
  if (byType) listen(element, byType);
  for (const child of nodesOf(children)) element.append(child);
  return element;
}

const nodesOf = (children) => children.flat(Infinity)
  .filter((child) => child !== undefined && child !== null && child !== false)
  .map((child) => (child instanceof Node ? child : document.createTextNode(shortAddresses(String(child)))));

/** Creates an HTML element: h('a', {href: '#/'}, 'Map'). */
export const h = (name, props, ...children) => fill(document.createElement(name), props, children);

/** Creates an SVG element. */
export const s = (name, props, ...children) =>
  fill(document.createElementNS(SVG, name), props, children);

/**
 * Makes an element look as if it had these children. It changes only what differs, so the user's
 * selection, focus and scroll positions stay. A given child may therefore never enter the page: do
 * not keep a reference to it.
 */
export function show(element, ...children) {
  const focused = document.activeElement?.id;
  updateChildren(element, nodesOf(children));
  if (focused && document.activeElement === document.body) {
    document.getElementById(focused)?.focus({preventScroll: true});
  }
}

/** Pairs the wanted nodes with the present ones by their ids, or else in order. */
function updateChildren(parent, wanted) {
  const present = new Map([...parent.children].filter((it) => it.id).map((it) => [it.id, it]));
  let next = parent.firstChild;
  const removeUntil = (end) => {
    while (next !== end) {
      const gone = next;
      next = next.nextSibling;
      present.delete(gone.id);
      gone.remove();
    }
  };
  for (const node of wanted) {
    const old = node.id ? present.get(node.id) : !next?.id && next;
    present.delete(node.id);
    if (old?.nodeName === node.nodeName) {
      removeUntil(old);
      next = old.nextSibling;
      updateNode(old, node);
    } else {
      parent.insertBefore(node, next);
    }
  }
  removeUntil(null);
}

function updateNode(old, node) {
  if (node instanceof Text) {
    if (old.data !== node.data) old.data = node.data;
    return;
  }
  for (const name of old.getAttributeNames()) {
    if (!node.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const {name, value} of node.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  listen(old, handlers.get(node));
  updateChildren(old, [...node.childNodes]);
}

export const SHAPES = {
  up: '●', mapped: '◇', orphaned: '◐', left: '○', quarantined: '⊘', conflict: '◆', split: '▲', drained: '▽',
  open: '●', waiting: '◌', broken: '⊘', unknown: '?', slowed: '◒', cut: '✂',
};

export const isAlarming = (word) => !['up', 'drained', 'mapped', 'open', 'waiting', 'slowed'].includes(word);

/** Shows a state as a shape and a phrase. */
export function state(word, phraseOf) {
  return h('span', {class: 'state' + (isAlarming(word) ? ' alarm' : '')},
    h('span', {class: 'glyph', 'aria-hidden': 'true'}, SHAPES[word] ?? '·'), phraseOf(word));
}

/** Lets the browser save a file. */
export function download(name, content) {
  const link = h('a', {download: name, href: URL.createObjectURL(content)});
  link.click();
  URL.revokeObjectURL(link.href);
}

/** An address with its port, which a narrow screen breaks only before the port. */
export const endpoint = (text) => text.split(/(?=:\d+$)/).map((part, i) => (i ? h('span', {class: 'port'}, part) : part));

export const nodePage = (node) => '#/node/' + encodeURIComponent(node);

export const nodeLink = (node) => h('a', {href: nodePage(node)}, node);
