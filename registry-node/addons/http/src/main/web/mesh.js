// What the page knows of the mesh. Names and events are pushed as they happen; figures are polled.

import {write} from '/write.js';

export const mesh = {
  /** Entries that lookups return, by full name. */
  names: new Map(),
  namesKnown: false,
  /** Oldest first. */
  events: [],
  /** Each with `unlisted`: how many of its nodes were not among the names when it was fetched. */
  peers: [],
  peersAt: 0,
  /** The names that several hosts have mapped differently. `names` has only the winners. */
  mappingConflicts: new Set(),
  status: null,
  /** The ids of the peers with a relay, and this peer's name server; null until known. */
  services: null,
  /** The peer's answer, and `lastSeen`: the cables of relays that have stopped answering. */
  cables: {cuts: [], cables: [], silent: []},
  /** Whether the view shows cables. Otherwise they are not polled, and only the cuts are current. */
  showsCables: false,
  /** Figures of the peer that serves this page. */
  metrics: null,
  /** Lookups per second on that peer; null until there are two samples. */
  lookups: null,
  /** Whether the peer takes no changes from this browser's address. */
  readOnly: false,
  link: 'connecting',
  since: Date.now(),
};

const MAX_EVENTS = 8192;
const POLL_MILLIS = 3000;
const listeners = new Set();
let pending = new Set();
let scheduled = false;

/** Calls a listener at most once per frame, with the parts that have changed. */
export function listen(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function changed(part) {
  pending.add(part);
  if (scheduled) return;
  scheduled = true;
  requestAnimationFrame(() => {
    scheduled = false;
    const parts = pending;
    pending = new Set();
    listeners.forEach((listener) => listener(parts));
  });
}

function link(now, since = Date.now()) {
  if (mesh.link !== now) {
    mesh.link = now;
    mesh.since = since;
    changed('link');
  }
}

// Names and events.

let snapshot = null;

function applyNames({kind, more, nodes, gone}) {
  if (kind === 'snapshot') {
    snapshot ??= new Map();
    nodes.forEach((node) => snapshot.set(node.node, node));
    if (!more) {
      mesh.names = snapshot;
      mesh.namesKnown = true;
      snapshot = null;
      changed('names');
    }
    return;
  }
  nodes.forEach((node) => mesh.names.set(node.node, node));
  gone.forEach((node) => mesh.names.delete(node));
  changed('names');
}

const eventIds = new Set();

function addEvent(event) {
  if (eventIds.has(event.id)) return;
  eventIds.add(event.id);
  mesh.events.push({...event, millis: Date.parse(event.at)});
  if (mesh.events.length > MAX_EVENTS) {
    const oldest = mesh.events.splice(0, MAX_EVENTS / 4);
    const ofPeers = oldest.filter((old) => /^(peer-|started$)/.test(old.kind)).slice(-MAX_EVENTS / 8);
    oldest.forEach((old) => eventIds.delete(old.id));
    ofPeers.forEach((old) => eventIds.add(old.id));
    mesh.events.unshift(...ofPeers);
  }
  changed('events');
  if (event.kind.startsWith('peer-')) [fetchPeers, fetchStatus].forEach(refresh);
  if (/^(cut|slow|fix)/.test(event.kind)) refresh(fetchCables);
  conflictsAreStale ||= /^(conflict|settled|unmapped)$/.test(event.kind);
}

let source = null;

/**
 * A browser has only six connections to the peer, for all its tabs. So hidden tabs have no stream,
 * and only the last few that were shown keep theirs. The others open one briefly at each poll.
 */
const MAX_LASTING_STREAMS = 3;
const tabs = new BroadcastChannel('streams');
const ownTab = Math.random();
const newerTabs = new Set();

function closeStream() {
  source?.close();
  source = null;
}

function openStream() {
  if (source || document.hidden) return;
  const own = new EventSource('/api/v1/events?names=true');
  source = own;
  own.onopen = () => {
    snapshot = null;
    if (mesh.link !== 'live') refreshAll();
    link('live');
  };
  own.onmessage = (message) => addEvent(JSON.parse(message.data));
  own.addEventListener('names', (message) => {
    applyNames(JSON.parse(message.data));
    makeRoom();
  });
  own.onerror = () => {
    link('broken');
    if (own.readyState === EventSource.CLOSED) {
      closeStream();
      setTimeout(openStream, 2000); // refused, for example by a peer that is still starting
    }
  };
}

/** Closes a stream that is one too many, when the events that came with its names have arrived. */
function makeRoom() {
  const own = source;
  if (newerTabs.size < MAX_LASTING_STREAMS || snapshot || !mesh.namesKnown) return;
  setTimeout(() => source === own && mesh.link === 'live' && closeStream(), 500);
}

function setShown(isShown) {
  newerTabs.clear();
  tabs.postMessage({tab: ownTab, isShown});
  if (!isShown) return closeStream();
  openStream();
  if (mesh.link === 'live') refreshAll();
}

/** A frozen peer closes no connection. The new stream opens as soon as it answers again. */
function noAnswerSince(time) {
  if (mesh.link !== 'live') return;
  link('broken', time);
  closeStream();
  openStream();
}

// Figures.

/**
 * The peer answers requests that wait together with one query, at most every 2 s. Without
 * no-store, the browser sends those for one URL one after the other, across all its pages.
 * The timeout includes the wait for one of the browser's six connections to the peer.
 */
export async function get(path, timeoutMillis = 15000) {
  const response = await fetch(path, {cache: 'no-store', signal: AbortSignal.timeout(timeoutMillis)});
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
  mesh.readOnly = response.headers.get('X-Epmesh-Access') === 'read';
  return response;
}

/** Fetches a part. Logs no error while the peer is unreachable: the page already shows that. */
async function fetchPart(part, path, take) {
  const asked = Date.now();
  try {
    take(await (await get(path)).json());
    changed(part);
  } catch (error) {
    // The other parts may be late only because they wait for other peers.
    if (part === 'peers' && error.name === 'TimeoutError') noAnswerSince(asked);
    if (mesh.link === 'live') console.warn(String(error));
  }
}

const fetchPeers = () => Promise.all([
  fetchPart('peers', '/api/v1/peers', applyPeers),
  fetchPart('peers', '/api/v1/services', (body) => { mesh.services = body; })]);
const fetchStatus = () => fetchPart('status', '/api/v1/status', applyStatus);

function applyPeers({peers}) {
  const listed = Map.groupBy(mesh.names.values(), (node) => node.peer);
  for (const peer of peers) {
    peer.unlisted = mesh.namesKnown ? Math.max(0, peer.names - (listed.get(peer.id)?.length ?? 0)) : 0;
  }
  if (peers.length !== mesh.peers.length) changed('events'); // their sentences name peers
  mesh.peers = peers;
  mesh.peersAt = Date.now();
}

/** The list of mappings may be long, so a poll fetches it only after an event or a failure. */
let conflictsAreStale = false;

async function fetchConflicts() {
  const before = mesh.mappingConflicts;
  conflictsAreStale = false;
  await fetchPart('conflicts', '/api/v1/mappings', ({mappings}) => {
    mesh.mappingConflicts = new Set(mappings.filter((it) => it.conflicts.length > 0).map((it) => it.node));
  });
  conflictsAreStale ||= mesh.mappingConflicts === before;
}

/** Whether the last fetch of the cables has failed. If so, the next poll repeats it. */
let cablesFailed = false;

async function fetchCables() {
  const before = mesh.cables;
  await fetchPart('cables', '/api/v1/cables', (body) => {
    mesh.cables = {...body, lastSeen: lastSeen(body), at: Date.now()};
  });
  cablesFailed = mesh.cables === before;
}

/**
 * A cable between ordinary nodes runs only through the relay of its target's host, so no peer lists
 * it while that relay is silent. A cable that a second relay listed is left to that relay.
 */
function lastSeen(answer) {
  const hosts = new Set(silentRelays(answer));
  const before = [...mesh.cables.cables, ...mesh.cables.lastSeen ?? []];
  const listedElsewhere = new Set(before.filter((cable) => !hosts.has(cable.relay)).map(pairOf));
  return before.filter((cable) => hosts.has(cable.relay) && !listedElsewhere.has(pairOf(cable)));
}

/** The hosts whose cables an answer lacks. A host with a new peer in place of a dead one lacks none. */
export function silentRelays({silent, orphaned = []} = mesh.cables) {
  const isSilent = ({id}) => silent.some((it) => it.includes(id)) || orphaned.some((it) => it.id === id);
  const heard = new Set(mesh.peers.filter((peer) => peer.state === 'up' && !isSilent(peer)).map(hostOf));
  return [...new Set(mesh.peers.filter(isSilent).map(hostOf))].filter((host) => !heard.has(host));
}

function applyStatus(status) {
  // A new difference is usually a change on its way, so check once more before the next poll.
  if (!status.converged && mesh.status?.converged !== false) setTimeout(() => refresh(fetchStatus), 400);
  mesh.status = {...status, at: Date.now()};
}

let lastLookups = null;

async function fetchMetrics() {
  try {
    const text = await (await get('/metrics')).text();
    const figures = new Map();
    for (const line of text.split('\n')) {
      const space = line.lastIndexOf(' ');
      if (space > 0 && !line.startsWith('#')) figures.set(line.slice(0, space), Number(line.slice(space + 1)));
    }
    const total = (figures.get('epmesh_lookups_total{result="found"}') ?? 0)
      + (figures.get('epmesh_lookups_total{result="missing"}') ?? 0);
    const now = performance.now();
    if (lastLookups && total >= lastLookups.total) {
      mesh.lookups = (total - lastLookups.total) * 1000 / (now - lastLookups.at);
    }
    lastLookups = {total, at: now};
    mesh.metrics = figures;
    changed('metrics');
  } catch (error) {
    if (mesh.link === 'live') console.warn(String(error));
  }
}

/** The fetches that are scheduled or running, and those that must run again afterwards. */
const active = new Set();
const repeat = new Set();

/**
 * Runs a fetch in 150 ms, which merges a burst of calls, and never twice at once. The status, the
 * cables and the metrics make the peer ask others, so a hidden tab fetches nothing.
 */
function refresh(fetcher) {
  repeat.add(fetcher);
  if (active.has(fetcher)) return;
  active.add(fetcher);
  setTimeout(async () => {
    repeat.delete(fetcher);
    if (!document.hidden) await fetcher();
    active.delete(fetcher);
    if (repeat.has(fetcher)) refresh(fetcher);
  }, 150);
}

function refreshAll() {
  [fetchPeers, fetchStatus, fetchCables, fetchMetrics, fetchConflicts].forEach(refresh);
}

/**
 * Listing the cables opens a connection to each relay, so they are polled only for a view that
 * shows them. Other views need just the cuts, and an event announces each change of those.
 */
export function pollCables(isShown) {
  if (isShown && !mesh.showsCables && mesh.link === 'live') refresh(fetchCables);
  mesh.showsCables = isShown;
  changed('view');
}

function poll() {
  if (document.hidden || mesh.link !== 'live') return;
  openStream();
  [fetchPeers, fetchStatus, fetchMetrics].forEach(refresh);
  if (mesh.showsCables || cablesFailed) refresh(fetchCables);
  if (conflictsAreStale) refresh(fetchConflicts);
}

export function start() {
  tabs.onmessage = ({data: {tab, isShown}}) => {
    if (isShown) newerTabs.add(tab);
    else newerTabs.delete(tab);
    makeRoom();
  };
  setShown(!document.hidden);
  // A page in the back/forward cache would keep its connection too.
  addEventListener('pagehide', () => setShown(false));
  addEventListener('pageshow', (event) => event.persisted && setShown(true));
  document.addEventListener('visibilitychange', () => setShown(!document.hidden));
  setInterval(poll, POLL_MILLIS);
  setInterval(() => {
    if (!document.hidden && mesh.link === 'live') changed('time');
  }, 1000);
}

// Rules.

/** Makes or ends a rule. Returns the same as write, once the list of rules shows the change. */
export async function changeRules(verb, body) {
  const answer = await write('POST', 'cables/' + verb, body);
  if (answer?.ok) await fetchCables();
  else refresh(fetchCables);
  return answer;
}

/** Whether an effect cuts the cable, silently or by reset. */
export const isCut = (effect) => effect.effect === 'stall' || effect.effect === 'reset';
export const pairOf = (cable) => [cable.source, cable.target].sort().join(' ');
export const hostOf = (peer) => peer.hosts[0] ?? peer.id.slice(0, 8);
export const hasRelay = (peer) => peer.state !== 'left' && Boolean(mesh.services?.relays.includes(peer.id));
export const anyRelay = () => mesh.peers.some(hasRelay);
/** A peer asks for the cables of others through its own relay. */
export const seesCables = () => mesh.peers.some((peer) => peer.self && hasRelay(peer));
export const unwrittenFiles = () => mesh.status?.unwritten ?? [];

export const nodeMistakes = () => mesh.status?.mistakes ?? [];

export const mistakenNodes = () => new Set(nodeMistakes().map((it) => it.node)).size;

export const hasLoopbackHost = (name) =>
    /@(localhost$|localhost\.|127(\.\d+){1,3}$|::1$)/.test(name);

/** The other peer on whose loopback the node of an event runs, if so. Here its name means another node. */
export const loopbackPeer = (event) => hasLoopbackHost(event.node)
  && mesh.peers.find((peer) => peer.id === event.peer && !peer.self);

/** The state of a name. The peer calls a mapping up, but does not know whether its node runs. */
export function stateOf(node) {
  if (node.conflicting) return 'conflict';
  if (['split', 'drained'].includes(node.cluster?.state)) return node.cluster.state;
  return node.source === 'mapping' ? 'mapped' : node.state;
}

/** How long peers have disagreed so far, in ms; null while they agree. */
export const differing = () => (mesh.status?.spells.differingMs === undefined ? null
  : mesh.status.spells.differingMs + Date.now() - mesh.status.at);
