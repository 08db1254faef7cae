package io.epmesh.node.hosts;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the names at each address of a hosts file, to bound what the file costs a node. Not
/// thread-safe.
///
/// With each name Erlang stores a copy of all names at the same address, at 16 bytes a character.
/// So the memory grows with the square of their number.
final class SharedAddresses {
    /// 16 MB in each node: about 180 names of 30 characters at one address.
    static final long MAX_COPIED_CHARACTERS = 1_000_000;

    private record Names(int count, long characters) {
        static final Names NONE = new Names(0, 0);
    }

    private final Map<InetAddress, Names> names = new HashMap<>();
    private long copiedCharacters;

    boolean hasName(InetAddress address) {
        return names.containsKey(address);
    }

    /// There is always room for the first name of an address.
    boolean hasRoom(String name, List<InetAddress> addresses) {
        long cost = addresses.stream().mapToLong(it -> cost(name, it)).sum();
        return cost == 0 || copiedCharacters + cost <= MAX_COPIED_CHARACTERS;
    }

    void add(String name, InetAddress address) {
        copiedCharacters += cost(name, address);
        Names others = names.getOrDefault(address, Names.NONE);
        names.put(address, new Names(others.count() + 1, others.characters() + name.length()));
    }

    /// The new name gets a copy of the others, and each of them a copy of the new one.
    private long cost(String name, InetAddress address) {
        Names others = names.getOrDefault(address, Names.NONE);
        return others.characters() + (long) others.count() * name.length();
    }
}
