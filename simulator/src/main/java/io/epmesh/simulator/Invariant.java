package io.epmesh.simulator;

/// Something that must always hold in a simulated mesh.
enum Invariant {
    /// Peers that can reach each other hold the same state soon after the last fault.
    CONVERGED,
    /// A peer shows exactly the puts that it knows, without those superseded by writes that it
    /// knows. Of several puts under a key, the same one wins on all peers.
    MAPPINGS_EXACT,
    /// Within a run, what a peer knows and shows never goes back: writes, stamps, beats.
    MONOTONIC,
    /// An acknowledged write survives every fault that the promise covers.
    ACKNOWLEDGED,
    /// Before a removal, a peer has all writes that a member had half a second before the request,
    /// or it warns about that member. So without a warning, the removal supersedes them.
    WARNS_IF_BEHIND,
    /// What a peer knows is soon on its own disk.
    KEPT_EVERYWHERE,
    /// Nothing is sent, shown or acknowledged before it is on its writer's disk.
    DURABLE_FIRST,
    /// No two writes have the same number, and no two states the same stamp.
    UNIQUE,
    /// For each stamp a peer shows exactly what the owner published under it.
    ENTRIES_EXACT,
    /// An owner is shown as living only with entries at least as new as at its last known beat.
    NO_STALE_REVIVAL,
    /// An owner that nobody has heard from recently is no longer shown as living.
    HIDDEN_IN_TIME,
    /// An owner with a working link both ways is not hidden for long.
    NOT_HIDDEN_FALSELY,
    /// The table of names, updated change by change, equals one built from the state alone.
    LOOKUPS_PURE,
    /// All peers give the same answer for a full name once they have converged.
    WINNERS_ALIKE,
    /// A pair is open if a fix is known that is later than its cut, or concurrent with it. Without
    /// a fix its rules add up. A sweep never removes a rule that still holds.
    FIX_WINS,
    /// A cut with a time limit ends on time on every peer.
    CUTS_END,
    /// Peers that have converged no longer send each other state.
    QUIET,
    /// Messages do not multiply, as they would in a loop whose links duplicate them.
    NO_STORM,
    /// Once all answers are prompt again, no peer keeps stretched timeouts.
    HEALTHY,
    /// The core throws no exception, and runs of one seed are equal.
    NO_BUG
}
