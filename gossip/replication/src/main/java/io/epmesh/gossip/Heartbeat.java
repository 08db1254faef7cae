package io.epmesh.gossip;

/// A heartbeat, which proves that a peer was running. Heartbeats are ordered by incarnation, then
/// by number.
///
/// @param incarnation rises at each start of the peer, from 1
/// @param number rises within an incarnation, from 1
public record Heartbeat(long incarnation, long number) implements Comparable<Heartbeat> {
    /// Stands for "no heartbeat received yet". Every real heartbeat is later.
    public static final Heartbeat NONE = new Heartbeat(0, 0);

    public boolean isAfter(Heartbeat other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Heartbeat other) {
        int byIncarnation = Long.compare(incarnation, other.incarnation);
        return byIncarnation != 0 ? byIncarnation : Long.compare(number, other.number);
    }
}
