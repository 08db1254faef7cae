// The peers, and whether they agree.

import {endpoint, h, show, state} from '/dom.js';
import {bytes, count, duration, plural} from '/format.js';
import {joining} from '/joining.js';
import {differing, hostOf, mesh} from '/mesh.js';
import {compare} from '/order.js';
import {mistakes} from '/mistakes.js';
import {unwritten} from '/unwritten.js';
import {peerState} from '/words.js';

export function peersView() {
  const join = joining();
  const files = unwritten();
  const apart = mistakes();
  const table = h('section', {'aria-label': 'Peers'});
  const agreement = h('section', {'aria-label': 'Agreement'});
  const own = h('section', {'aria-label': 'This peer'});

  function update(parts) {
    if (['all', 'peers', 'status'].some((it) => parts.has(it))) {
      join.update();
      files.update();
      apart.update();
      show(table, h('div', {class: 'bar'}, h('h1', {}, 'Peers')), peers());
    }
    if (['all', 'status', 'time'].some((it) => parts.has(it))) showAgreement(agreement);
    if (['all', 'metrics'].some((it) => parts.has(it)) && mesh.metrics) show(own, figures());
  }

  return {element: [join.element, files.element, apart.element, table, agreement, own], update};
}

/** Each peer's latest answer, with the digest of its group. */
function answers() {
  const byPeer = new Map();
  mesh.status?.groups.forEach((group) =>
    group.peers.forEach((peer) => byPeer.set(peer.id, {...peer, digest: group.digest})));
  return byPeer;
}

const COLUMNS = [
  {title: 'Host', of: (peer) => [hostOf(peer), peer.self && h('span', {class: 'soft'}, ' this peer')],
    tip: (peer) => peer.hosts.join(', ')},
  {title: 'State', of: (peer) => state(peer.state, peerState)},
  {title: 'Nodes', of: nodes,
    about: 'Nodes registered at that peer. One is not listed here if it has a loopback name, '
      + 'if it cannot be reached, or if another entry of its name wins'},
  {title: 'Version', of: (peer) => peer.version},
  {title: 'Uptime', of: (peer, answer) => answer.uptimeMs && duration(answer.uptimeMs)},
  {title: 'Round trip', of: (peer, answer) => (peer.self ? null : millis(answer.roundTripMs)),
    about: 'Time for a gossip request and its answer, through the queues of both peers'},
  {title: 'Last heard', of: heard, about: 'Time since this peer last heard that the other was running'},
  {title: 'Changes missing', of: lag, about: 'Changes that this peer has and the other lacks'},
  {title: 'Checksum', mono: true, of: (peer, answer) => answer.digest?.slice(0, 8),
    about: 'Checksum (digest) of everything the peer knows; peers with the same one agree',
    tip: (peer, answer) => answer.digest},
  {title: 'Memory', of: (peer, answer) => answer.residentBytes && bytes(answer.residentBytes)},
  {title: 'Clock', of: clockOf, about: 'How far its clock is ahead of this peer’s, or behind it'},
  {title: 'Address', mono: true, of: (peer) => peer.advertise.join(' ')},
  {title: 'EPMD port', of: (peer) => peer.epmdPort},
  {title: 'Gossip address', mono: true, of: (peer) => peer.gossipAddress && endpoint(peer.gossipAddress)},
  {title: 'Id', mono: true, of: (peer) => peer.id.slice(0, 8), tip: (peer) => peer.id},
];

function nodes({names, unlisted}) {
  return [count(names - unlisted),
    unlisted > 0 && h('span', {class: 'soft'}, ` (and ${count(unlisted)} not listed here)`)];
}

function heard(peer) {
  if (peer.self) return null;
  if (peer.lastHeardMs === undefined) return 'never';
  return (peer.lastHeardMs < 1000 ? `${peer.lastHeardMs} ms` : duration(peer.lastHeardMs)) + ' ago';
}

function lag(peer, answer) {
  if (peer.self || !answer.lags) return null;
  const missing = answer.lags.reduce((sum, it) => sum + it.missing, 0);
  return missing ? h('span', {class: 'alarm'}, plural(missing, 'change'))
    : answer.lags.length ? h('span', {class: 'alarm'}, 'data differs') : 'none';
}

/** A difference of less than half a round trip cannot be measured. */
function clockOf(peer, answer) {
  if (peer.self || answer.clockAheadMs === undefined) return null;
  const off = answer.clockAheadMs;
  if (Math.abs(off) <= answer.roundTripMs / 2 + 1) return 'same';
  const text = (Math.abs(off) < 1000 ? `${Math.abs(off)} ms` : `${(Math.abs(off) / 1000).toFixed(1)} s`)
    + (off > 0 ? ' ahead' : ' behind');
  return Math.abs(off) < 1000 ? text : h('span', {class: 'alarm'}, text);
}

const millis = (it) => (it === undefined ? null : it < 10 ? `${it.toFixed(1)} ms` : `${Math.round(it)} ms`);

/** The order of the table, which has the living peers first. */
const STATES = ['up', 'quarantined', 'orphaned', 'left'];

function peers() {
  if (!mesh.peers.length) return h('p', {class: 'empty'}, 'Asking the peer…');
  const byPeer = answers();
  const sorted = mesh.peers.toSorted((a, b) => b.self - a.self
    || STATES.indexOf(a.state) - STATES.indexOf(b.state) || compare(hostOf(a), hostOf(b)));
  return h('div', {class: 'wide'}, h('table', {},
    h('thead', {}, h('tr', {}, COLUMNS.map((column) =>
      h('th', {scope: 'col', title: column.about}, column.title)))),
    h('tbody', {}, sorted.map((peer) => {
      const its = byPeer.get(peer.id) ?? {};
      return h('tr', {id: 'peer-' + peer.id}, COLUMNS.map((column) =>
        h('td', {class: column.mono && 'mono', title: column.tip?.(peer, its), 'data-title': column.title},
          column.of(peer, its) || '–')));
    }))));
}

const nameOf = (peer) => peer.host || peer.id.slice(0, 8);
const namesOf = (some) => some.map(nameOf).sort(compare).join(', ');

let lastAgreement = '';

function showAgreement(element) {
  const status = mesh.status;
  const since = differing();
  const text = JSON.stringify([status && {...status, at: 0, groups: status.groups.map((group) =>
    [group.digest, group.peers.map((peer) => [peer.id, peer.host, peer.lags])])},
  since && Math.floor(since / 1000)]);
  if (text === lastAgreement && element.childNodes.length) return;
  lastAgreement = text;
  if (!status?.joined) {
    show(element, h('h2', {}, 'Do the peers agree?'),
      h('p', {class: 'empty'}, status ? 'Unknown until this peer has joined.' : 'Asking all peers…'));
    return;
  }
  show(element,
    h('h2', {}, 'Do the peers agree?'),
    h('p', {class: 'empty'}, (status.converged ? agreed(status) : notAgreed(status, since))
      + ' ' + spells(status.spells)),
    status.groups.map((group, i) => h('div', {class: 'group'},
      h('span', {}, 'checksum ', h('span', {class: 'mono'}, group.digest.slice(0, 8), ' ', group.digest.slice(16, 24))),
      h('div', {}, h('span', {}, namesOf(group.peers),
        i > 0 && h('span', {class: 'alarm'}, ' ◐ ' + difference(status.groups[0], group))),
      lags(group)))),
    status.silent.length > 0 && h('div', {class: 'group'},
      h('span', {class: 'alarm'}, '◐ no answer in time'),
      h('span', {}, namesOf(status.silent),
        h('span', {class: 'soft'}, ' did not answer within 1.5 s'))),
    status.orphaned.length > 0 && h('div', {class: 'group'},
      h('span', {class: 'alarm'}, '◐ not answering'),
      h('span', {}, namesOf(status.orphaned), h('span', {class: 'soft'}, ' – stopped, crashed or cut off. The command line calls this “orphaned”.'))));
}

function agreed({groups, orphaned}) {
  const peers = groups[0]?.peers.length ?? 0;
  if (peers < 2) return 'This peer is in contact with no other peer.';
  return orphaned.length ? `The ${count(peers)} peers that are up agree.` : `All ${count(peers)} peers agree.`;
}

function notAgreed({groups, silent}, since) {
  if (groups.length < 2 && silent.length) return 'This is unknown, because not all peers answered in time.';
  return `The peers ${since === null ? 'disagree' : `have disagreed for ${duration(since)}`}. After a`
    + ' partition has healed, they agree again within seconds.';
}

/** How long disagreements lasted, as far as this peer checked. */
function spells({count: times, lastMs, p99Ms}) {
  const seconds = (ms) => `${(ms / 1000).toFixed(1)} s`;
  if (!times) return 'This peer has measured no earlier disagreement.';
  return times === 1 ? `Once, it took the peers ${seconds(lastMs)} to agree.`
    : `Last time, it took the peers ${seconds(lastMs)} to agree.`
      + ` In the last ${times} cases it hardly ever took more than ${seconds(p99Ms)}.`;
}

/** Which peers lack which changes. */
function lags(group) {
  const sorted = group.peers.toSorted((a, b) => compare(nameOf(a), nameOf(b)));
  const items = sorted.flatMap((peer) => peer.lags.map((lag) => {
    const what = lag.owner ? `names of ${lag.host || lag.owner.slice(0, 8)}` : 'mappings and cuts';
    const parts = [lag.missing && `lacks ${plural(lag.missing, 'change')}`,
      lag.ahead && `is ${plural(lag.ahead, 'change')} ahead`].filter(Boolean);
    return h('li', {}, nameOf(peer), ' ',
      parts.length ? `${parts.join(' and ')} in the ${what}` : `disagrees on the state of the ${what}`);
  }));
  return items.length > 0 && h('ul', {class: 'plain soft'}, items);
}

/** A digest has two halves: registrations and peers, then mappings and cuts. */
function difference(ours, theirs) {
  const parts = [];
  if (ours.digest.slice(0, 16) !== theirs.digest.slice(0, 16)) parts.push('registrations or peers');
  if (ours.digest.slice(16) !== theirs.digest.slice(16)) parts.push('mappings or cuts');
  return `differs from this peer in ${parts.join(' and ')}`;
}

function figures() {
  const of = (name) => mesh.metrics.get(name);
  const facts = [
    ['Memory', `${bytes(of('process_resident_memory_bytes') ?? 0)} resident, `
      + `${bytes(of('jvm_memory_used_bytes{area="heap"}') ?? 0)} of heap in use`],
    ['Uptime', duration(Date.now() - 1000 * (of('process_start_time_seconds') ?? Date.now() / 1000))],
    ['CPU time', `${(of('process_cpu_seconds_total') ?? 0).toFixed(1)} s since the start`],
    ['Lookups', `${count(of('epmesh_lookups_total{result="found"}') ?? 0)} found, `
      + `${count(of('epmesh_lookups_total{result="missing"}') ?? 0)} not found`],
    ['Clients', `${count(of('epmesh_sessions') ?? 0)} connected (epmesh commands and Erlang clients)`],
    ['Messages from peers', `${count(of('epmesh_gossip_queue') ?? 0)} waiting, `
      + `${count(of('epmesh_gossip_queue_dropped_total') ?? 0)} dropped because too many were waiting`],
    ['Refused', `${count(of('epmesh_strangers_refused_total') ?? 0)} connections or messages on the gossip port`
      + ' that came from no peer of this mesh'],
  ];
  return [h('h2', {}, 'This peer'),
    h('dl', {class: 'facts'}, facts.map(([title, value]) => [h('dt', {}, title), h('dd', {}, value)])),
    h('p', {class: 'empty'}, 'All metrics: ', h('a', {href: '/metrics'}, '/metrics'))];
}
