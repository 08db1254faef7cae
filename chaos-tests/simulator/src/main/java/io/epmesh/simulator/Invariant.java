package io.epmesh.simulator;

/// Something that must always hold in a simulated mesh.
enum Invariant {
    /// Peers that can reach each other hold the same state soon after the last fault.
    CONVERGED,
    /// A peer shows exactly the puts that it knows, without those superseded by writes that it
    /// knows. Of several puts under a key, the same one wins on all peers.
    MAPPINGS_EXACT,
    /// Until a peer restarts, the writes, state versions and heartbeats that it knows never go
    /// back.
    MONOTONIC,
    /// An acknowledged write is never lost, unless its writer's disk is lost or rolled back and no
    /// other copy remains.
    ACKNOWLEDGED,
    /// Before a removal, a peer has all writes that any other had half a second before the request,
    /// or it warns about that peer. So without a warning, the removal supersedes them.
    WARNS_IF_BEHIND,
    /// What a peer knows is soon on its own disk.
    KEPT_EVERYWHERE,
    /// Nothing is sent, shown or acknowledged before it is on its writer's disk.
    DURABLE_FIRST,
    /// No two writes have the same id, and no two states of an owner have the same state version.
    UNIQUE,
    /// For each state version, a peer shows exactly the entries that the owner published with it.
    ENTRIES_EXACT,
    /// A peer shows an owner as living only with entries at least as new as those that the owner
    /// had at its last known heartbeat.
    NO_STALE_REVIVAL,
    /// An owner that nobody has heard from recently is no longer shown as living.
    HIDDEN_IN_TIME,
    /// An owner with a working link both ways is not hidden for long.
    NOT_HIDDEN_FALSELY,
    /// The table of names, updated change by change, equals one built from the state alone.
    LOOKUPS_PURE,
    /// All peers give the same answer for a full name once they have converged.
    WINNERS_ALIKE,
    /// A fix of a pair of nodes cancels earlier and concurrent cuts of that pair. Without a fix,
    /// all rules for the pair apply. A sweep never removes a rule that is still in force.
    FIX_WINS,
    /// A cut with a time limit ends on time on every peer.
    CUTS_END,
    /// Peers that have converged no longer send each other state.
    NO_STATE_AT_REST,
    /// Messages do not multiply, as they would in a loop whose links duplicate them.
    NO_STORM,
    /// Once answers are prompt again, every peer's timeout multiplier returns to 1.
    HEALTHY,
    /// The replica throws no exception, and runs of one seed are equal.
    NO_BUG
}
