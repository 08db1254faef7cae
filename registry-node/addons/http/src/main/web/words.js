// The peer's short words for states and events, as phrases for people who have not read the manual.

/** What happened, as [the subject if it is not named, the rest of the sentence]. */
const EVENTS = {
  started: ['this peer', 'started'],
  registered: ['a node', 'registered'],
  listed: ['a node', 'was running when this peer met its peer'],
  adopted: ['a node', 'kept running while its peer restarted'],
  named: ['a node', 'is now known by its full name'],
  lost: ['a node', 'ended'],
  orphaned: ['a node', 'is on a host whose peer stopped answering'],
  returned: ['a node', 'is on a host whose peer answers again'],
  withdrawn: ['a node', 'is no longer listed'],
  split: ['a node', 'lacks connections of its cluster'],
  'split-over': ['a node', 'no longer reports a split'],
  conflict: ['a name', 'got more than one entry'],
  settled: ['a name', 'is no longer in conflict'],
  mapped: ['a name', 'was mapped to an address'],
  unmapped: ['a name', 'is no longer mapped'],
  'peer-up': ['a peer', 'started or joined the mesh'],
  'peer-merged': ['a peer', 'can be reached again'],
  'peer-orphaned': ['a peer', 'stopped answering'],
  'peer-left': ['a peer', 'left the mesh'],
  'peer-quarantined': ['a peer', 'announced too many names and is ignored'],
  'peer-released': ['a peer', 'is no longer ignored'],
  cut: ['cables', 'were cut'],
  slowed: ['cables', 'were slowed'],
  fixed: ['a cut or slowdown', 'was removed'],
  'cut-over': ['a cut or slowdown', 'expired'],
};

/** The sentence for an event without its subject. A newer peer may send a kind that is not known here. */
export const predicateOf = (kind) => EVENTS[kind]?.[1] ?? '';
export const subjectOf = (kind) => EVENTS[kind]?.[0] ?? kind;

const phrases = (known) => (word) => known[word] ?? word;

export const peerState = phrases({orphaned: 'not answering', quarantined: 'ignored: too many names'});

export const nodeState = phrases({orphaned: 'peer silent'});

export const nodeSource = phrases({live: 'registered', adopted: 'kept over a restart', static: 'static-port rule'});

export const cableState = phrases({waiting: 'connecting', broken: 'closed at one end'});

/** Why a host of a large mesh stands out. */
export const hostTrouble = phrases({
  orphaned: 'not answering', quarantined: 'too many names', silent: 'no answer in time',
  conflict: 'name conflict', split: 'node split', cut: 'cables cut', 'cables broken': 'cables half closed',
  'out of sync': 'its data differs', slowed: 'cables slowed',
});

/** What a rule does to the traffic in one direction. */
export const effectWords = phrases({open: 'unchanged', stall: 'blocked', reset: 'closed at once'});
