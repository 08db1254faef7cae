package io.epmesh.bench;

/// What a client on one host learned about a name.
///
/// @param host number of the host, from 1
/// @param name the name
/// @param state its new state
/// @param nanos when the client read it
record Observation(int host, String name, State state, long nanos) {
    /// The state of a name.
    enum State {
        UP,
        ORPHANED,
        GONE
    }
}
