// A table of any length. Only the visible rows exist, between two spacers. A row stays with its item
// while that is visible, and so do the focus and a selection in it. Other rows are reused.

import {h} from '/dom.js';

const OVERSCAN_ROWS = 6;

/**
 * @param head the header row
 * @param columns the number of columns
 * @param keyOf identifies an item
 * @param make creates the cells of a row
 * @param fill fills the cells of a row with an item
 */
export function rows({label, head, columns, keyOf, make, fill}) {
  const spacer = () => h('tr', {class: 'spacer', 'aria-hidden': 'true'}, h('td', {colspan: columns}));
  const above = spacer();
  const below = spacer();
  const table = h('table', {'aria-label': label}, head, h('tbody', {}, above, below));
  // Tab may repeat faster than frames, and needs the rows beyond the one that has the focus.
  const element = h('div', {class: 'scroll', tabindex: '0', role: 'region', 'aria-label': label,
    onkeydown: (event) => event.key === 'Tab' && paint()}, table);
  /** The rows by the key of their item, from the top. */
  let painted = new Map();
  let items = [];
  let isPaintScheduled = false;

  function paint() {
    isPaintScheduled = false;
    const height = parseInt(getComputedStyle(element).getPropertyValue('--row'), 10);
    if (!height) return; // the user has left the view
    const room = Math.ceil((element.clientHeight || 600) / height) + 2 * OVERSCAN_ROWS;
    const first = Math.max(0, Math.min(items.length - room,
      Math.floor(element.scrollTop / height) - OVERSCAN_ROWS));
    const visible = items.slice(first, first + room);
    above.firstChild.style.height = `${first * height}px`;
    below.firstChild.style.height = `${(items.length - first - visible.length) * height}px`;
    place(visible.map(keyOf)).forEach((row, i) => {
      row.setAttribute('aria-rowindex', String(first + i + 2));
      fill(row.cells, visible[i]);
    });
  }

  /** Returns a row for each key, in the table and in this order. */
  function place(keys) {
    const wanted = new Set(keys);
    const free = [...painted].filter(([key]) => !wanted.has(key)).map(([, row]) => row);
    if (free.some((row) => row.contains(document.activeElement))) element.focus({preventScroll: true});
    let previous = above;
    painted = new Map(keys.map((key) => {
      const kept = painted.get(key);
      const row = kept ?? free.shift() ?? h('tr', {}, make());
      // Moving a row would end its focus, so the free rows in front of a kept one move instead.
      const isInPlace = kept ? previous.compareDocumentPosition(row) & Node.DOCUMENT_POSITION_FOLLOWING
        : previous.nextSibling === row;
      if (!isInPlace) previous.after(row);
      previous = row;
      return [key, row];
    }));
    free.forEach((row) => row.remove());
    return [...painted.values()];
  }

  function schedulePaint() {
    if (!isPaintScheduled) {
      isPaintScheduled = true;
      requestAnimationFrame(paint);
    }
  }

  element.addEventListener('scroll', schedulePaint, {passive: true});
  const sizes = new ResizeObserver(schedulePaint);
  sizes.observe(element);
  return {
    element,
    show(list) {
      items = list;
      table.setAttribute('aria-rowcount', String(list.length + 1));
      schedulePaint();
    },
    close: () => sizes.disconnect(),
  };
}
