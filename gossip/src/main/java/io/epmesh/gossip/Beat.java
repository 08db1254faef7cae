package io.epmesh.gossip;

/// A heartbeat, which proves that a peer was running. Heartbeats are ordered by incarnation, then
/// by number.
///
/// @param incarnation rises at each start of the peer, from 1
/// @param number rises within an incarnation, from 1
public record Beat(long incarnation, long number) implements Comparable<Beat> {
    /// Stands for "no heartbeat received yet". Every real heartbeat is later.
    public static final Beat NONE = new Beat(0, 0);

    public boolean isAfter(Beat other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Beat other) {
        int byIncarnation = Long.compare(incarnation, other.incarnation);
        return byIncarnation != 0 ? byIncarnation : Long.compare(number, other.number);
    }
}
