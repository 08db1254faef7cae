// The table of all names in the mesh.

import {download, h, show, state} from '/dom.js';
import {address, age, count, plural} from '/format.js';
import {joining} from '/joining.js';
import {fromStatus, warning} from '/warning.js';
import {hostOf, mesh, stateOf} from '/mesh.js';
import {compare} from '/order.js';
import {rows} from '/rows.js';
import {nodeSource, nodeState} from '/words.js';

const peerHost = (id) => {
  const peer = mesh.peers.find((it) => it.id === id);
  return peer ? hostOf(peer) : id ? id.slice(0, 8) : '';
};

const COLUMNS = [
  {key: 'node', title: 'Node', classes: 'node clip', of: (n) => n.node},
  {key: 'address', title: 'Address', classes: 'mono clip', of: (n) => address(n.address, n.port)},
  {key: 'source', title: 'Source', classes: 'clip', of: (n) => nodeSource(n.source)},
  {key: 'state', title: 'State', of: stateOf},
  {key: 'peer', title: 'Host', classes: 'clip', of: (n) => peerHost(n.peer)},
  {key: 'type', title: 'Type', of: (n) => n.type},
  {key: 'since', title: 'Age', of: (n) => n.since, sortKey: (n) => String(Date.parse(n.since))},
];

const FILTERS = [
  ['', 'all'], ['state:orphaned', '◐ peer silent'], ['conflict', '◆ conflicts'],
  ['source:live', 'registered'], ['source:adopted', 'kept over a restart'], ['source:mapping', 'mappings'],
];

let sort = {key: 'node', down: false};

export function namesView(argument, {search}) {
  const wanted = h('select', {'aria-label': 'Which names', onchange: searchAgain},
    FILTERS.map(([value, text]) => h('option', {value}, text)));
  const total = h('span', {class: 'soft', role: 'status'});
  const empty = h('p', {class: 'empty'});
  const copied = h('button', {onclick: copy}, 'Copy names');
  const heads = COLUMNS.map((column) => h('th', {scope: 'col'},
    h('button', {onclick: () => sortBy(column.key)}, column.title)));
  const table = rows({
    label: 'Names', columns: COLUMNS.length, head: h('thead', {}, h('tr', {}, heads)),
    keyOf: (node) => node.node,
    make: () => COLUMNS.map((column) =>
      h('td', {class: column.classes}, column.key === 'node' && h('a', {}))),
    fill,
  });
  const join = joining();
  const behind = warning();
  const element = [
    h('div', {}, join.element, behind.element, h('div', {class: 'bar'}, h('h1', {}, 'Names'), wanted, total,
      h('span', {class: 'push'}, copied,
        h('button', {onclick: () => save('csv')}, 'Save CSV'),
        h('button', {onclick: () => save('json')}, 'Save JSON')))),
    table.element,
  ];
  let shown = [];
  let rebuildTimer = null;

  function fill(cells, node) {
    COLUMNS.forEach((column, i) => {
      const cell = cells[i];
      const value = column.of(node);
      if (column.key === 'node') {
        const link = cell.firstChild;
        if (link.textContent !== value) {
          link.textContent = value;
          link.href = '#/node/' + encodeURIComponent(value);
          cell.title = value;
        }
      } else if (column.key === 'state') {
        if (cell.dataset.state !== value) {
          cell.dataset.state = value;
          show(cell, state(value, nodeState));
        }
      } else {
        const text = column.key === 'since'
          ? (Date.parse(value) > 0 ? age(value) : '–') : value || '–';
        if (cell.textContent !== text) cell.textContent = text;
        if (column.key === 'since') cell.title = value;
      }
    });
  }

  function rebuild() {
    clearTimeout(rebuildTimer);
    rebuildTimer = null;
    const text = search.value.trim().toLowerCase();
    const filter = wanted.value;
    shown = inLastOrder().filter((node) => matches(node, text, filter));
    const column = COLUMNS.find((it) => it.key === sort.key);
    const keyed = shown.map((node) => [(column.sortKey ?? column.of)(node), node]);
    keyed.sort(([a, x], [b, y]) => (compare(a, b) || compare(x.node, y.node)) * (sort.down ? -1 : 1));
    shown = keyed.map(([, node]) => node);
    COLUMNS.forEach((it, i) => {
      if (it.key === sort.key) heads[i].setAttribute('aria-sort', sort.down ? 'descending' : 'ascending');
      else heads[i].removeAttribute('aria-sort');
      heads[i].firstChild.textContent = it.title
        + (it.key === sort.key ? (sort.down ? ' ↓' : ' ↑') : '');
    });
    const all = mesh.names.size;
    total.textContent = shown.length === all ? plural(all, 'name')
      : `${count(shown.length)} of ${plural(all, 'name')}`;
    table.show(shown);
    if (shown.length) empty.remove();
    else {
      empty.textContent = !mesh.namesKnown ? 'Asking the peer…'
        : all ? `No name matches${text ? ` “${text}”` : ' this filter'}.`
          : 'No node is registered yet. Start one on the peer’s host: erl -sname a';
      table.element.append(empty);
    }
  }

  /** All names: those already shown come first, in their order, so that sorting is quick. */
  function inLastOrder() {
    const seen = new Set();
    const nodes = [];
    for (const {node} of shown) {
      const now = mesh.names.get(node);
      if (now) {
        seen.add(node);
        nodes.push(now);
      }
    }
    if (seen.size < mesh.names.size) {
      for (const [name, node] of mesh.names) if (!seen.has(name)) nodes.push(node);
    }
    return nodes;
  }

  function matches(node, text, filter) {
    if (filter === 'conflict' && !node.conflicting) return false;
    if (filter.startsWith('state:') && node.state !== filter.slice(6)) return false;
    if (filter.startsWith('source:') && node.source !== filter.slice(7)) return false;
    return !text || node.node.toLowerCase().includes(text)
      || address(node.address, node.port).includes(text);
  }

  function sortBy(key) {
    sort = {key, down: sort.key === key ? !sort.down : false};
    rebuild();
  }

  async function copy() {
    const text = shown.map((node) => node.node).join('\n');
    try {
      await navigator.clipboard.writeText(text);
      copied.textContent = `Copied ${count(shown.length)}`;
    } catch {
      copied.textContent = 'Copy failed';
    }
    setTimeout(() => { copied.textContent = 'Copy names'; }, 2000);
  }

  function save(kind) {
    const nodes = shown.map(exported);
    download('names.' + kind, kind === 'json'
      ? new Blob([JSON.stringify({names: nodes}, null, 1)], {type: 'application/json'})
      : new Blob([csv(nodes.map((it) => ({...it, peer: peerHost(it.peer)})))], {type: 'text/csv'}));
  }

  function searchAgain() {
    rebuild();
    table.element.scrollTop = 0;
  }

  return {
    element,
    full: true,
    search: searchAgain,
    go: () => true,
    update(parts) {
      join.update();
      behind.update(fromStatus(mesh.status));
      if (parts.has('all')) rebuild();
      else if (parts.has('names') || parts.has('peers')) rebuildTimer ??= setTimeout(rebuild, 200);
    },
    close() {
      clearTimeout(rebuildTimer);
      table.close();
    },
  };
}

/** Nobody knows whether the node of a mapping is up. */
const exported = (node) => (node.source === 'mapping' ? {...node, state: undefined} : node);

const CSV = ['node', 'address', 'port', 'type', 'source', 'state', 'peer', 'creation', 'since',
  'hostIs', 'conflicting'];

/** Values that a spreadsheet would run as formulas become text: strangers choose names. */
export function csv(nodes) {
  const cell = (value) => {
    const text = String(value ?? '');
    const safe = /^[=+\-@\t\r]/.test(text) ? "'" + text : text;
    return /[",\n\r]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
  };
  return [CSV, ...nodes.map((node) => CSV.map((key) => node[key]))]
    .map((line) => line.map(cell).join(',')).join('\r\n') + '\r\n';
}
