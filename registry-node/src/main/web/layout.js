// Places hosts on the map, and routes links between them. They run through the gaps between rows
// and columns, so that none seems to belong to a host that it only passes.

export const HEAD_HEIGHT = 44;
export const LINE_HEIGHT = 24;
export const MAX_NODES = 9;
const MAX_WIDTH = 220;
const MIN_WIDTH = 130;
const GAP = 76;
const MARGIN = 6;
/** The gap that two neighbouring hosts need for a straight line with a tag. */
const STRAIGHT_GAP = 120;
const TAG_HEIGHT = 20;

const heightOf = (host) => HEAD_HEIGHT + 4
  + (Math.min(host.nodes.length, MAX_NODES) + (host.nodes.length > MAX_NODES ? 1 : 0)) * LINE_HEIGHT;

/**
 * Places the first host on top, and the others below it in up to four columns. Two hosts are side
 * by side even on a phone. Returns {rows, height}.
 */
export function place(hosts, links, width) {
  const others = hosts.length - 1;
  const most = others <= 3 ? Math.max(1, others) : others === 4 ? 2 : others <= 6 ? 3 : 4;
  const columns = Math.min(most, Math.max(width < 2 * MIN_WIDTH ? 1 : 2, Math.floor(width / 200)));
  const box = Math.min(MAX_WIDTH, Math.floor((width - (columns + 1) * 10) / columns));
  const rows = [];
  let top = MARGIN;
  for (let at = 0; at < hosts.length; at += at ? columns : 1) {
    const row = hosts.slice(at, at ? at + columns : 1);
    const size = row.length === 1 ? Math.min(MAX_WIDTH, width - 20) : box;
    const gap = (width - row.length * size) / (row.length + 1);
    row.forEach((host, i) => Object.assign(host, {
      x: gap + i * (size + gap), y: top, width: size, height: heightOf(host), row: rows.length, column: i, gap,
    }));
    const bottom = top + Math.max(...row.map((host) => host.height));
    rows.push({top, bottom, gaps: [...row.map((host) => host.x - gap / 2), width - gap / 2]});
    top = bottom + GAP;
  }
  const arc = links.some(([a, b]) => a.row === rows.length - 1 && b.row === a.row && !isStraight(a, b));
  return {rows, height: top - GAP + (arc ? GAP : MARGIN)};
}

const isStraight = (a, b) =>
  a.row === b.row && Math.abs(a.column - b.column) === 1 && a.gap >= STRAIGHT_GAP;

/** Routes links between placed hosts. A route is a start and three points for each curve. */
export function routeLinks(links, rows) {
  const ordered = links.map(([a, b]) => (a.row < b.row || (a.row === b.row && a.x < b.x) ? [a, b] : [b, a]));
  const ports = portsOf(ordered);
  return ordered.map(([a, b], i) => {
    if (isStraight(a, b)) {
      const y = a.y + Math.min(a.height, b.height) / 2;
      return [[a.x + a.width, y], [a.x + a.width, y], [b.x, y], [b.x, y]];
    }
    const route = [[ports[i][0], a.y + a.height]];
    down(route, rows[a.row].bottom);
    if (a.row === b.row) {
      const depth = rows[a.row].bottom + Math.min(GAP - 8, 36 + 16 * (b.column - a.column));
      const [x] = route.at(-1);
      route.push([x, depth], [ports[i][1], depth], [ports[i][1], rows[a.row].bottom]);
      down(route, b.y + b.height);
      return route;
    }
    for (const row of rows.slice(a.row + 1, b.row)) {
      bend(route, nearest(row.gaps, (route.at(-1)[0] + ports[i][1]) / 2), row.top);
      down(route, row.bottom);
    }
    bend(route, ports[i][1], b.y);
    return route;
  });
}

const nearest = (all, x) => all.reduce((a, b) => (Math.abs(b - x) < Math.abs(a - x) ? b : a));

function down(route, y) {
  const [x, from] = route.at(-1);
  if (y !== from) route.push([x, from], [x, y], [x, y]);
}

function bend(route, x, y) {
  const [from, top] = route.at(-1);
  route.push([from, (top + y) / 2], [x, (top + y) / 2], [x, y]);
}

/** Where links end on their hosts' edges: side by side, in the order of the other hosts. */
function portsOf(links) {
  const edges = new Map();
  links.forEach(([a, b], i) => {
    if (isStraight(a, b)) return;
    const end = (host, other, at) => {
      const edge = host.name + (host.row > other.row ? ' top' : ' bottom');
      edges.set(edge, [...edges.get(edge) ?? [], {i, at, host, x: other.x}]);
    };
    end(a, b, 0);
    end(b, a, 1);
  });
  const ports = links.map(() => [0, 0]);
  for (const ends of edges.values()) {
    ends.sort((one, other) => one.x - other.x);
    ends.forEach(({i, at, host}, n) => { ports[i][at] = host.x + host.width * (n + 1) / (ends.length + 1); });
  }
  return ports;
}

export const path = (route) => 'M' + route[0] + route.slice(1).map((point, i) => (i % 3 ? ' ' : 'C') + point).join('');

/** Where a tag fits on a route beside the other tags; null if nowhere, unless `always`. */
export function tagPlace(route, width, taken, always) {
  let free = null;
  for (const t of [0.5, 0.36, 0.64, 0.24, 0.76]) {
    for (let i = 0; i + 3 < route.length; i += 3) {
      const [a, b, c, d] = route.slice(i, i + 4);
      if (b[1] === a[1] && a[1] !== d[1]) continue; // passes a host
      const u = 1 - t;
      const [x, y] = [0, 1].map((k) => u ** 3 * a[k] + 3 * u * u * t * b[k] + 3 * u * t * t * c[k] + t ** 3 * d[k]);
      const tag = {x, y, width};
      if (!taken.some((it) => overlap(it, tag))) return tag;
      free ??= tag;
    }
  }
  return always ? free : null;
}

const overlap = (a, b) =>
  Math.abs(a.x - b.x) < (a.width + b.width) / 2 + 4 && Math.abs(a.y - b.y) < TAG_HEIGHT + 2;
