// The table of mappings, with a form to add one and a button to remove each.

import {download, h, nodeLink, show} from '/dom.js';
import {address, age, count, plural, shortAddresses} from '/format.js';
import {get, hasLoopbackHost, mesh} from '/mesh.js';
import {compare} from '/order.js';
import {rows} from '/rows.js';
import {confirmDialog, write} from '/write.js';
import {warning} from '/warning.js';

const TITLES = ['Node', 'Address', 'Notes', 'Added on host', 'Age', 'Action'];

const hasConflicts = (it) => it.conflicts.length > 0;

const notes = (it) => [
  it.override && 'overrides a registration',
  it.member && 'member',
  it.given && shortAddresses(it.given) !== shortAddresses(it.address) && `given as ${it.given}`,
  mesh.names.get(it.node)?.conflicting && '◆ conflicts with a registration',
  hasConflicts(it) && '◆ ' + plural(it.conflicts.length, 'conflicting mapping'),
].filter(Boolean).join(', ');

export function mappingsView(argument, {search}) {
  const input = (id, label, more) => h('input', {
    id, type: 'text', 'aria-label': label, placeholder: label, spellcheck: 'false', ...more});
  const node = input('node', 'name@host', {required: true});
  const host = input('host', 'Address (optional)');
  const port = input('port', 'Port', {required: true, size: '6', inputmode: 'numeric'});
  const override = h('input', {id: 'override', type: 'checkbox'});
  const total = h('span', {class: 'soft'}, 'Asking the peer…');
  const empty = h('p', {class: 'empty'});
  const said = h('span', {id: 'said', class: 'clip', role: 'status'});
  const table = rows({
    label: 'Mappings', columns: TITLES.length,
    head: h('thead', {}, h('tr', {}, TITLES.map((title) => h('th', {scope: 'col'}, title)))),
    keyOf: (it) => `${it.node} ${it.writer} ${it.when}`,
    make: () => TITLES.map((_, i) => h('td', {class: ['node clip', 'mono clip'][i] ?? 'clip'})),
    fill,
  });
  table.element.classList.add('mappings');
  const behind = warning();
  const top = h('div', {}, behind.element,
    h('div', {class: 'bar'}, h('h1', {}, 'Mappings'), total,
      h('span', {class: 'push'}, h('button', {id: 'save', onclick: save,
        title: 'All mappings, for epmesh mappings import'}, 'Save backup'))),
    h('form', {class: 'bar writes', onsubmit: add}, node, host, port,
      h('label', {title: 'Other hosts prefer the mapping to the node’s registration'},
        override, ' override a registration'),
      h('button', {id: 'add', class: 'main'}, 'Add'), said));
  let mappings = [];
  let isStale = false;
  let isLoading = false;

  function fill(cells, it) {
    show(cells[4], age(it.when));
    const key = JSON.stringify([it, notes(it)]);
    if (cells[0].dataset.key === key) return;
    cells[0].dataset.key = key;
    cells[0].title = it.node;
    [nodeLink(it.node), address(it.address, it.port), notes(it), it.writer]
      .forEach((content, i) => show(cells[i], content));
    show(cells[5], h('button', {
      class: 'plain writes', 'aria-label': `Remove ${it.node}`, onclick: () => remove(it)}, 'remove'));
  }

  function filter() {
    const text = search.value.trim().toLowerCase();
    const shown = mappings.filter((it) =>
      `${it.node} ${address(it.address, it.port)}`.toLowerCase().includes(text));
    total.textContent = (text ? `${count(shown.length)} of ` : '') + plural(mappings.length, 'mapping');
    table.show(shown);
    empty.textContent = mappings.length ? `No mapping matches “${text}”.`
      : 'A mapping tells all peers where a node without epmd listens. None has been added.';
    if (shown.length) empty.remove();
    else table.element.append(empty);
  }

  function searchAgain() {
    filter();
    table.element.scrollTop = 0;
  }

  async function save() {
    try {
      download('mappings.json', await (await get('/api/v1/mappings', 30000)).blob());
    } catch {
      total.textContent = 'No answer from the peer, so nothing was saved.';
    }
  }

  async function load() {
    try {
      const body = await (await get('/api/v1/mappings', 30000)).json();
      behind.update(body);
      mappings = body.mappings.sort((a, b) => hasConflicts(b) - hasConflicts(a) || compare(a.node, b.node));
      filter();
    } catch {
      total.textContent = 'No answer from the peer, trying again…';
      isStale = true;
    }
  }

  /** Returns the peer's answer if the request has succeeded. */
  async function change(method, name, body) {
    show(said);
    const answer = await write(method, 'mappings/' + encodeURIComponent(name), body);
    if (answer?.ok) await load();
    else show(said, answer ? h('span', {class: 'alarm'}, 'Error: ' + answer.body.error) : 'Nothing was changed.');
    return answer?.ok && answer.body;
  }

  async function add(event) {
    event.preventDefault();
    const name = node.value.trim();
    const old = mappings.find((it) => it.node === name);
    if (old && !await confirmDialog('Replace the mapping?',
      `${name} is mapped to ${address(old.address, old.port)}.`, 'Replace')) return;
    // The peer explains what is wrong with a port that is not a number.
    const body = {host: host.value.trim() || undefined, override: override.checked, member: old?.member,
      port: /^\s*\d+\s*$/.test(port.value) ? Number(port.value) : port.value};
    const result = await change('PUT', name, body);
    if (result) {
      report(`${old ? 'Replaced' : 'Added'} ${name}.`, result);
      search.value = ''; // an earlier search could hide the new mapping
      filter();
      node.form.reset();
      node.focus();
    }
  }

  async function remove({node: name, writer}) {
    // Each host has its own localhost names: the peer would remove this host's instead.
    const isForeign = hasLoopbackHost(name)
      && mesh.peers.some((it) => !it.self && it.state !== 'left' && it.hosts.includes(writer));
    if (isForeign) {
      show(said, `${name} belongs to ${writer}: remove it there.`);
    } else if (await confirmDialog('Remove the mapping?', `All peers forget the mapping of ${name}.`, 'Remove')) {
      const result = await change('DELETE', name);
      if (result) report(result.removed ? `Removed ${name}.` : `There was no mapping of ${name}.`, result);
    }
  }

  /** The notice ends when the peers meet, which is when this change may lose. */
  function report(text, result) {
    show(said, text, result.warning && h('span', {class: 'alarm', title: result.warning.text},
      ' Changes on other hosts may still win.'));
  }

  /** The list may be long, so it is loaded at most once a second. */
  function update(parts) {
    isStale ||= !behind.element.hidden && parts.has('status');
    isStale ||= ['all', 'names', 'events'].some((it) => parts.has(it));
    if (isStale && !isLoading && (parts.has('all') || parts.has('time'))) {
      isStale = false;
      isLoading = true;
      load().then(() => { isLoading = false; });
    }
  }

  return {element: [top, table.element], full: true, search: searchAgain, update, close: table.close};
}
