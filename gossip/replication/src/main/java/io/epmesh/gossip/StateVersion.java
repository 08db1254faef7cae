package io.epmesh.gossip;

/// The version of the entries that one peer, their owner, has published. A higher version is newer,
/// and a lower version is never applied after it.
///
/// @param incarnation rises at each start of the owner, from 1
/// @param version rises with each change within an incarnation, from 1; [#LEFT] is the last
public record StateVersion(long incarnation, long version) implements Comparable<StateVersion> {
    /// The version of an owner that has left for good: it has no entries, and this incarnation has
    /// no later version.
    public static final long LEFT = Long.MAX_VALUE;

    /// Nothing published, or nothing known.
    public static final StateVersion NONE = new StateVersion(0, 0);

    public boolean isAfter(StateVersion other) {
        return compareTo(other) > 0;
    }

    public boolean isLeft() {
        return version == LEFT;
    }

    public StateVersion left() {
        return new StateVersion(incarnation, LEFT);
    }

    @Override
    public int compareTo(StateVersion other) {
        int byIncarnation = Long.compare(incarnation, other.incarnation);
        return byIncarnation != 0 ? byIncarnation : Long.compare(version, other.version);
    }
}
