// Places cards on the map, and lays out the links between them. They run through the gaps between rows
// and columns, so that none seems to belong to a card that it only passes.

export const HEAD_HEIGHT = 44;
export const LINE_HEIGHT = 24;
export const MAX_LINES = 9;
const MAX_WIDTH = 220;
const MIN_WIDTH = 130;
const GAP = 76;
const MARGIN = 6;
/** The space around an open group, and between its hosts. */
const PADDING = 10;
/** The gap that two adjacent cards need for a straight line with a tag. */
const STRAIGHT_GAP = 120;
const TAG_HEIGHT = 20;

/** A group has one more line for the cables inside it. */
const heightOf = (card) => HEAD_HEIGHT + 4
  + (card.lines.length + (card.more ? 1 : 0) + (card.hosts && card.inside ? 1 : 0)) * LINE_HEIGHT;

const columnsIn = (width) => Math.max(width < 2 * MIN_WIDTH ? 1 : 2, Math.floor(width / 200));

/**
 * Places the first card on top, and the others below it in up to four columns. Two cards are side
 * by side even on a phone. An open group has a row to itself. Returns {rows, height}.
 */
export function place(cards, links, width) {
  const others = cards.length - 1;
  const most = others <= 3 ? Math.max(1, others) : others === 4 ? 2 : others <= 6 ? 3 : 4;
  const columns = Math.min(most, columnsIn(width));
  const box = Math.min(MAX_WIDTH, Math.floor((width - (columns + 1) * 10) / columns));
  const rows = [];
  let top = MARGIN;
  for (const row of [[cards[0]], ...rowsOf(cards.slice(1), columns)]) {
    const size = row[0].isOpen ? width - 2 * PADDING : row.length === 1 ? Math.min(MAX_WIDTH, width - 20) : box;
    const gap = (width - row.length * size) / (row.length + 1);
    row.forEach((card, i) => Object.assign(card, {
      x: gap + i * (size + gap), y: top, width: size, height: heightOf(card), row: rows.length, column: i, gap,
    }));
    if (row[0].isOpen) placeHosts(row[0]);
    const bottom = top + Math.max(...row.map((card) => card.height));
    rows.push({top, bottom, gaps: [...row.map((card) => card.x - gap / 2), width - gap / 2]});
    top = bottom + GAP;
  }
  const arc = links.some(([a, b]) => a.row === rows.length - 1 && b.row === a.row && !isStraight(a, b));
  return {rows, height: top - GAP + (arc ? GAP : MARGIN)};
}

function rowsOf(cards, columns) {
  const rows = [];
  for (const card of cards) {
    const row = rows.at(-1);
    if (row && row.length < columns && !row[0].isOpen && !card.isOpen) row.push(card);
    else rows.push([card]);
  }
  return rows;
}

/** Places the hosts of an open group close together, since its links end at its edge. */
function placeHosts(group) {
  const columns = columnsIn(group.width - 3 * PADDING);
  const step = (group.width - PADDING) / columns;
  let top = group.y + HEAD_HEIGHT;
  for (const row of rowsOf(group.hosts, columns)) {
    const height = Math.max(...row.map(heightOf));
    row.forEach((host, i) =>
      Object.assign(host, {x: group.x + PADDING + i * step, y: top, width: step - PADDING, height}));
    top += height + PADDING;
  }
  group.height = top - group.y;
}

const isStraight = (a, b) =>
  a.row === b.row && Math.abs(a.column - b.column) === 1 && a.gap >= STRAIGHT_GAP;

/** Lays out the links between placed cards. A shape is a start and three points for each curve. */
export function shapeLinks(links, rows) {
  const ordered = links.map(([a, b]) => (a.row < b.row || (a.row === b.row && a.x < b.x) ? [a, b] : [b, a]));
  const ports = portsOf(ordered);
  return ordered.map(([a, b], i) => {
    if (isStraight(a, b)) {
      const y = a.y + Math.min(a.height, b.height) / 2;
      return [[a.x + a.width, y], [a.x + a.width, y], [b.x, y], [b.x, y]];
    }
    const shape = [[ports[i][0], a.y + a.height]];
    down(shape, rows[a.row].bottom);
    if (a.row === b.row) {
      const depth = rows[a.row].bottom + Math.min(GAP - 8, 36 + 16 * (b.column - a.column));
      const [x] = shape.at(-1);
      shape.push([x, depth], [ports[i][1], depth], [ports[i][1], rows[a.row].bottom]);
      down(shape, b.y + b.height);
      return shape;
    }
    for (const row of rows.slice(a.row + 1, b.row)) {
      bend(shape, nearest(row.gaps, (shape.at(-1)[0] + ports[i][1]) / 2), row.top);
      down(shape, row.bottom);
    }
    bend(shape, ports[i][1], b.y);
    return shape;
  });
}

const nearest = (all, x) => all.reduce((a, b) => (Math.abs(b - x) < Math.abs(a - x) ? b : a));

function down(shape, y) {
  const [x, from] = shape.at(-1);
  if (y !== from) shape.push([x, from], [x, y], [x, y]);
}

function bend(shape, x, y) {
  const [from, top] = shape.at(-1);
  shape.push([from, (top + y) / 2], [x, (top + y) / 2], [x, y]);
}

/** Where links end on their cards' edges: side by side, in the order of the other cards. */
function portsOf(links) {
  const edges = new Map();
  links.forEach(([a, b], i) => {
    if (isStraight(a, b)) return;
    const end = (card, other, at) => {
      const edge = `${card.row} ${card.column} ${card.row > other.row ? 'top' : 'bottom'}`;
      edges.set(edge, [...edges.get(edge) ?? [], {i, at, card, x: other.x}]);
    };
    end(a, b, 0);
    end(b, a, 1);
  });
  const ports = links.map(() => [0, 0]);
  for (const ends of edges.values()) {
    ends.sort((one, other) => one.x - other.x);
    ends.forEach(({i, at, card}, n) => { ports[i][at] = card.x + card.width * (n + 1) / (ends.length + 1); });
  }
  return ports;
}

export const path = (shape) => 'M' + shape[0] + shape.slice(1).map((point, i) => (i % 3 ? ' ' : 'C') + point).join('');

/** Where a tag fits on a shape beside the other tags; null if nowhere, unless `always`. */
export function tagPlace(shape, width, taken, always) {
  let free = null;
  let shifted = null;
  for (const t of [0.5, 0.36, 0.64, 0.24, 0.76]) {
    for (let i = 0; i + 3 < shape.length; i += 3) {
      const [a, b, c, d] = shape.slice(i, i + 4);
      if (b[1] === a[1] && a[1] !== d[1]) continue; // passes a card
      const u = 1 - t;
      const [x, y] = [0, 1].map((k) => u ** 3 * a[k] + 3 * u * u * t * b[k] + 3 * u * t * t * c[k] + t ** 3 * d[k]);
      const tag = {x, y, width};
      if (!taken.some((it) => overlap(it, tag))) return tag;
      free ??= tag;
      // Between two rows a tag can move to the side, and still lie on its line.
      if (a[1] === d[1]) continue;
      shifted ??= [1, -1].map((way) => ({...tag, x: x + way * width / 4}))
        .find((moved) => !taken.some((it) => overlap(it, moved)));
    }
  }
  return always ? shifted ?? free : null;
}

const overlap = (a, b) =>
  Math.abs(a.x - b.x) < (a.width + b.width) / 2 + 4 && Math.abs(a.y - b.y) < TAG_HEIGHT + 2;
