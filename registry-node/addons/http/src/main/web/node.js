// One node: its facts, its cables and its history.

import {endpoint, h, nodeLink, nodePage, show, state} from '/dom.js';
import {address, age, count} from '/format.js';
import {eventList} from '/events.js';
import {effectOf} from '/cables.js';
import {cablesNow} from '/conditions.js';
import {get, hostOf, loopbackPeer, mesh, stateOf} from '/mesh.js';
import {compare, first} from '/order.js';
import {dnsName} from '/shared.js';
import {cableState, nodeSource, nodeState} from '/words.js';

const MAX_NAMESAKES = 20;

export function nodeView(name) {
  const facts = h('section', {'aria-label': 'Node'});
  const conflicts = h('section', {'aria-label': 'Other entries of this name'});
  const cables = h('section', {'aria-label': 'Cables'});
  const history = h('section', {'aria-label': 'History'});
  let fetchedKey = '';

  function update(parts) {
    if (['all', 'names', 'peers', 'time'].some((it) => parts.has(it))) showFacts(facts, name);
    if (['all', 'names'].some((it) => parts.has(it))) fetchConflicts();
    if (['all', 'cables', 'peers', 'status'].some((it) => parts.has(it))) showCables(cables, name);
    if (['all', 'events'].some((it) => parts.has(it))) {
      const own = mesh.events.filter((event) => (event.node === name && !loopbackPeer(event)) || event.was === name);
      show(history, h('h2', {}, 'History'), own.length ? eventList(own)
        : h('p', {class: 'empty'}, 'This peer has no event of this name. It keeps only the newest since its start, '
          + 'and only counts those of a large change, such as an import.'));
    }
  }

  /** The names have only the winner of a conflict; this fetches the others. */
  async function fetchConflicts() {
    const node = mesh.names.get(name);
    const key = node?.conflicting ? JSON.stringify(node) : '';
    if (key === fetchedKey) return;
    fetchedKey = key;
    if (!key) {
      show(conflicts);
      return;
    }
    try {
      const glob = encodeURIComponent(name.replace(/[*?]/g, '?'));
      const answer = await (await get('/api/v1/names?match=' + glob)).json();
      const others = answer.names.filter((it) => it.node === name && !it.winner);
      show(conflicts, h('h2', {class: 'alarm'}, '◆ Conflict'),
        h('p', {class: 'empty'}, 'Other entries have the same full name. All lookups return '
          + 'the one above; stop, rename or remove the others:'),
        h('ul', {class: 'plain'}, others.map((it) => h('li', {}, h('code', {}, address(it.address, it.port)),
          it.source === 'mapping' ? ' a mapping' : ` a node on ${peerName(it.peer)} (${nodeState(it.state)})`))));
    } catch (error) {
      console.warn(String(error));
    }
  }

  return {element: [facts, conflicts, cables, history], update, showsCables: true};
}

const peerName = (id) => {
  const peer = mesh.peers.find((it) => it.id === id);
  return peer ? hostOf(peer) : id ? id.slice(0, 8) : 'no peer';
};

function showFacts(element, name) {
  const node = mesh.names.get(name);
  if (!node) {
    show(element, h('h1', {class: 'name'}, name), h('p', {class: 'empty'}, mesh.namesKnown
      ? 'No node has this name now. If one should, run epmesh doctor with the name.'
      : 'Asking the peer…'));
    return;
  }
  const isMapping = node.source === 'mapping';
  const dns = dnsName(node.name);
  const facts = [
    ['State', [state(stateOf(node), nodeState),
      isMapping && h('span', {class: 'soft'}, ' – the mesh does not know whether this node runs. To check, run epmesh doctor with its name.'),
      node.state === 'orphaned' && h('span', {class: 'soft'}, ' – the peer on its host is not answering. The node stays listed while it answers itself.')]],
    node.cluster && ['Cluster', clusterFact(node.cluster)],
    ['Address', h('code', {}, endpoint(address(node.address, node.port)))],
    ['Source', nodeSource(node.source)],
    dns && node.cluster?.state !== 'drained' && ['Name in DNS', h('code', {}, dns)],
    namesakes(node),
    !isMapping && ['Registered on', peerName(node.peer)],
    !isMapping && ['Part after the @', node.hostIs === 'verified' ? 'confirmed by the node'
      : 'assumed to be its host’s name, because the node has not confirmed it'],
    !isMapping && ['Type', node.type === 'hidden' ? 'hidden: other nodes do not list it in nodes()' : node.type],
    ['Since', Date.parse(node.since) > 0 ? `${new Date(node.since).toLocaleString()} (${age(node.since)} ago)` : '–'],
    !isMapping && ['Creation', [node.creation ?? '–',
      h('span', {class: 'soft'}, ' (the number by which Erlang tells restarts of a node apart)')]],
    !isMapping && ['Protocol versions', `${node.lowestVersion} to ${node.highestVersion}`],
  ].filter(Boolean);
  show(element, h('h1', {class: 'name'}, name),
    h('dl', {class: 'facts'}, facts.map(([title, value]) => [h('dt', {}, title), h('dd', {}, value)])));
}

const CLUSTER_STATES = {
  whole: 'connected to all nodes of its cluster',
  alone: 'no other node matches its patterns',
  drained: 'has stepped out, so no node connects to it by itself',
  unknown: 'not known while its peer is not answering',
};

function clusterFact({state: word, missing, lacks, cause}) {
  if (word !== 'split') return CLUSTER_STATES[word] + (cause ? ', but it has connections' : '');
  return ['not connected to ', lacks.map((it, i) => [i > 0 && ', ', nodeLink(it)]),
    missing > lacks.length && ` and ${count(missing - lacks.length)} more`,
    cause && h('span', {class: 'soft'}, ` (${cause.replaceAll('_', ' ')})`)];
}

function namesakes({node, name}) {
  const others = [...mesh.names.values()]
    .filter((it) => it.node !== node && it.name.toLowerCase() === name.toLowerCase()).map((it) => it.node);
  return others.length > 0 && ['Same name elsewhere', [
    first(MAX_NAMESAKES, others).map((it, i) => [i > 0 && ', ', h('a', {id: 'to-' + it, href: nodePage(it)}, it)]),
    others.length > MAX_NAMESAKES && ` and ${count(others.length - MAX_NAMESAKES)} more`]];
}

function showCables(element, name) {
  const otherEnd = (cable) => (cable.source === name ? cable.target : cable.source);
  const cables = cablesNow().filter((it) => it.source === name || it.target === name)
    .sort((a, b) => compare(otherEnd(a), otherEnd(b)));
  show(element, cables.length > 0 && [h('h2', {}, 'Cables'), h('ul', {class: 'plain'}, cables.map((it) => {
    const effect = effectOf({low: it.source, high: it.target, lowToHigh: it.toTarget, highToLow: it.toSource});
    return h('li', {id: 'cable-' + otherEnd(it)}, h('span', {class: 'node'}, nodeLink(otherEnd(it))), ' ', state(it.condition, cableState),
      it.condition === 'unknown' ? h('span', {class: 'soft'}, ' because the peer at one end is not answering')
        : [it.toTarget, it.toSource].some((way) => way.effect !== 'open') && h('span', {class: 'soft'}, ` (${effect})`));
  }))]);
}
