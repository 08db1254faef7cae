package io.epmesh.gossip.wire;

/// How a delta or a write from another peer relates to the state here.
public enum Arrival {
    /// It is the next update in its sequence.
    APPLIED,
    KNOWN,
    /// Earlier updates are missing, so the receiver must pull.
    GAP
}
