// The panel of the names that nodes share, with their names in DNS.

import {h, show} from '/dom.js';
import {count} from '/format.js';
import {mesh} from '/mesh.js';
import {compare, first} from '/order.js';

const MAX_NAMES = 8;
const MAX_HOSTS = 6;

/** The name under which this peer lists all nodes of a name; null if it does not. */
export const dnsName = (name) => (mesh.services?.dns && mesh.status?.joined && /^[\w-]{1,63}$/.test(name)
  ? name.toLowerCase() + '.epmesh.internal' : null);

/** The nodes by the part before the @. As in DNS, case does not matter, and drained nodes are left out. */
const byName = () => Map.groupBy([...mesh.names.values()].filter((node) => node.cluster?.state !== 'drained'),
  (node) => node.name.toLowerCase());

/** @param highlight is called with the name that the user points at, or null */
export function sharedPanel(highlight) {
  const element = h('section', {});
  let last = '';

  function update() {
    const all = [...byName()];
    const shown = first(MAX_NAMES, all, ([a, x], [b, y]) => y.length - x.length || compare(a, b))
      .map(([name, nodes]) => ({name, dns: dnsName(name), hosts: hosts(nodes)}));
    const text = JSON.stringify([shown, all.length, mesh.namesKnown, mesh.names.size === 0]);
    if (text === last) return;
    last = text;
    highlight(null);
    show(element, h('h2', {}, shown.some((it) => it.dns) ? 'Names in DNS, and their hosts' : 'Names and their hosts'),
      h('ul', {class: 'shared'}, shown.map(item)),
      all.length > MAX_NAMES && h('a', {href: '#/names'}, `and ${count(all.length - MAX_NAMES)} more`),
      mesh.namesKnown && mesh.names.size === 0 && h('p', {class: 'empty'},
        'No node is registered yet. Start one on the peer’s host: erl -sname a'));
  }

  const item = ({name, dns, hosts: where}) => h('li', {onmouseenter: () => highlight(name),
    onmouseleave: () => highlight(null)},
    h('code', {}, h('b', {}, name), dns && h('span', {class: 'soft'}, dns.slice(name.length))),
    h('span', {}, where));

  return {element, update};
}

function hosts(nodes) {
  const all = nodes.map((node) => node.host);
  return first(MAX_HOSTS, all).join(', ')
    + (all.length > MAX_HOSTS ? ` and ${count(all.length - MAX_HOSTS)} more` : '');
}
