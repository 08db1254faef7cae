// The figures at the top, which stay unobtrusive while all is well.

import {cableCount, cutCount} from '/counts.js';
import {h, show} from '/dom.js';
import {age, count, duration, plural, rate} from '/format.js';
import {anyRelay, differing, mesh, mistakenNodes, seesCables, unwrittenFiles} from '/mesh.js';
import {predicateOf, subjectOf} from '/words.js';

let last = '';
let conflicts = 0;

export function strip(element, parts) {
  if (parts.has('names')) {
    conflicts = 0;
    for (const node of mesh.names.values()) if (node.conflicting) conflicts++;
  }
  const figures = [hosts(), names(), mappings(), agreement(), files(), apart(), cuts(), cables(), lookups(),
    change()].filter(Boolean);
  const text = JSON.stringify(figures);
  if (text === last) return;
  last = text;
  show(element, figures.map(({title, value, note, wrong, alarm, tip, href, isMinor}) =>
    h('dl', {title: tip, class: isMinor && 'minor'},
      h('dt', {}, title),
      h('dd', {class: alarm && 'alarm'}, href ? h('a', {href}, value) : value, note && h('small', {}, ' ' + note),
        wrong && h('small', {class: 'alarm'}, ' ' + wrong)))));
}

function hosts() {
  const of = (state) => mesh.peers.filter((peer) => peer.state === state).length;
  const bad = [of('orphaned') && `◐ ${count(of('orphaned'))} not answering`,
    of('quarantined') && `⊘ ${count(of('quarantined'))} ignored for too many names`].filter(Boolean);
  return {
    title: 'Hosts', value: mesh.peers.length ? count(of('up')) : '–',
    note: bad.length ? 'up,' : 'up', wrong: bad.join(', '),
    tip: 'Hosts that run a peer, which is the epmesh daemon',
  };
}

function names() {
  return {
    title: 'Names', value: mesh.namesKnown ? count(mesh.names.size) : '–',
    wrong: conflicts ? `(◆ ${count(conflicts)} with conflicting entries)` : '',
    tip: 'Full names in the mesh: registered nodes and mappings',
  };
}

function mappings() {
  const {size} = mesh.mappingConflicts;
  return size > 0 && {title: 'Mappings', value: `◆ ${count(size)} in conflict`, alarm: true, href: '#/mappings',
    tip: 'Names that several hosts have mapped differently. To settle one, add the right mapping again'};
}

const agreement = () => ({title: 'Peers agree', tip: 'Whether all peers have the same data', ...verdict()});

function verdict() {
  if (!mesh.status) return {value: '–'};
  const {groups, silent, joined, orphaned, converged} = mesh.status;
  const unknown = (why) => ({value: '◐ unknown', note: why, alarm: true});
  if (!joined) return unknown('because this peer has not joined');
  if (!converged) {
    if (groups.length < 2 && silent.length) return unknown(`because ${count(silent.length)} did not answer in time`);
    const since = differing();
    return {value: '◐ no', note: since === null ? '' : `for the last ${duration(since)}`, alarm: true};
  }
  const agreed = groups[0]?.peers.length ?? 0;
  if (!orphaned.length) return {value: 'yes', note: agreed < 2 ? '(this is the only peer)' : ''};
  if (agreed < 2) return unknown('because no other peer is answering');
  return {value: `${count(agreed)} of ${count(agreed + orphaned.length)}`,
    wrong: orphaned.length === 1 ? '(the other is not answering)' : '(the others are not answering)'};
}

function files() {
  const {length} = unwrittenFiles();
  return length > 0 && {title: 'Disk', value: `◆ ${plural(length, 'file')}`, note: 'cannot be written',
    alarm: true, href: '#/peers', tip: 'Files that the peer that serves this page cannot write'};
}

function apart() {
  const nodes = mistakenNodes();
  return nodes > 0 && {title: 'Nodes', value: `◆ ${count(nodes)}`, note: 'cannot connect',
    alarm: true, href: '#/peers', tip: 'Nodes of this host that report a wrong pattern, name or cookie'};
}

function cuts() {
  if (!anyRelay() && mesh.cables.cuts.length === 0) return null;
  return {title: 'Cuts in force', ...mesh.cables.at ? cutCount() : {value: '–'},
    tip: 'Rules that block the connections between two sides'};
}

function cables() {
  return mesh.showsCables && seesCables() && {title: 'Cables', ...mesh.cables.at ? cableCount() : {value: '–'},
    tip: 'Connections between nodes that run through a relay'};
}

function lookups() {
  return {title: 'Lookups', value: mesh.lookups === null ? '–' : rate(mesh.lookups),
    note: mesh.lookups === null ? '' : 'per second on this host', isMinor: true,
    tip: 'Lookups on the EPMD port of the peer that serves this page'};
}

function change() {
  const event = mesh.events.findLast((it) => it.kind !== 'started');
  return {title: 'Last change', value: event ? age(event.at) : '–',
    note: event ? `ago: ${subjectOf(event.kind)} ${predicateOf(event.kind)}` : ''};
}
