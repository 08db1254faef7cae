package io.epmesh.addon.relay.proxy;

import java.util.OptionalInt;

/// Versions of the trunk protocol that a relay speaks. Immutable.
///
/// @param lowest 1..255
/// @param highest from `lowest` to 255
record TrunkVersions(int lowest, int highest) {
    /// The protocol versions that this release supports.
    static final TrunkVersions OURS = new TrunkVersions(1, 1);

    boolean contain(int version) {
        return lowest <= version && version <= highest;
    }

    /// The highest version that both relays speak.
    OptionalInt common(TrunkVersions others) {
        int both = Math.min(highest, others.highest);
        return contain(both) && others.contain(both) ? OptionalInt.of(both) : OptionalInt.empty();
    }

    @Override
    public String toString() {
        return lowest + ".." + highest;
    }
}
