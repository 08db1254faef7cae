// A table of any length. Only the visible rows exist, between two spacers. When it scrolls by a few
// rows, those that leave at one end are reused at the other, and the rest stay.

import {h} from '/dom.js';

const ROW_HEIGHT = 26;
const OVERSCAN_ROWS = 6;

/**
 * @param head the header row
 * @param columns the number of columns
 * @param make creates the cells of a row
 * @param fill fills the cells of a row with an item
 */
export function rows({label, head, columns, make, fill}) {
  const spacer = () => h('tr', {class: 'spacer', 'aria-hidden': 'true'}, h('td', {colspan: columns}));
  const above = spacer();
  const below = spacer();
  const body = h('tbody', {}, above, below);
  const table = h('table', {'aria-label': label}, head, body);
  const element = h('div', {class: 'scroll', tabindex: '0', role: 'region', 'aria-label': label}, table);
  const pool = [];
  let items = [];
  let first = 0;
  let isPaintScheduled = false;

  function paint() {
    isPaintScheduled = false;
    const room = Math.ceil((element.clientHeight || 600) / ROW_HEIGHT) + 2 * OVERSCAN_ROWS;
    const before = first;
    first = Math.max(0, Math.min(items.length - room,
      Math.floor(element.scrollTop / ROW_HEIGHT) - OVERSCAN_ROWS));
    const last = Math.min(items.length, first + room);
    above.firstChild.style.height = `${first * ROW_HEIGHT}px`;
    below.firstChild.style.height = `${(items.length - last) * ROW_HEIGHT}px`;
    while (pool.length < last - first) {
      const cells = make();
      const row = h('tr', {}, cells);
      pool.push({row, cells});
      body.insertBefore(row, below);
    }
    // After a longer scroll most rows differ, and refilling them costs less than moving them.
    if (Math.abs(first - before) < pool.length / 4) rotate(first - before);
    pool.forEach(({row, cells}, i) => {
      const at = first + i;
      row.hidden = at >= last;
      if (at < last) {
        row.setAttribute('aria-rowindex', String(at + 2));
        fill(cells, items[at]);
      }
    });
  }

  /** Moves this many rows from the top to the bottom, or back if it is negative. */
  function rotate(count) {
    for (let i = 0; i < count; i++) {
      pool.push(pool.shift());
      body.insertBefore(pool.at(-1).row, below);
    }
    for (let i = 0; i > count; i--) {
      pool.unshift(pool.pop());
      body.insertBefore(pool[0].row, pool[1]?.row ?? below);
    }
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
