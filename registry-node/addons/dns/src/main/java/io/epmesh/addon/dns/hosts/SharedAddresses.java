package io.epmesh.addon.dns.hosts;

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
    /// Limits the copies to 16 MB in each node. That allows about 180 names of 30 characters at one
    /// address.
    static final long MAX_COPIED_CHARACTERS = 1_000_000;

    private record Names(int count, long characters) {
        static final Names NONE = new Names(0, 0);
    }

    private final Map<InetAddress, Names> names = new HashMap<>();
    private long copiedCharacters;

    boolean hasName(InetAddress address) {
        return names.containsKey(address);
    }

    /// Whether adding the name stays within the limit. The first name of an address always fits.
    boolean hasRoom(String name, List<InetAddress> addresses) {
        long cost = addresses.stream().mapToLong(it -> cost(name, it)).sum();
        return cost == 0 || copiedCharacters + cost <= MAX_COPIED_CHARACTERS;
    }

    void add(String name, InetAddress address) {
        copiedCharacters += cost(name, address);
        Names others = names.getOrDefault(address, Names.NONE);
        names.put(address, new Names(others.count() + 1, others.characters() + name.length()));
    }

    /// How many more characters Erlang copies if the name is added: the new name stores all
    /// existing names of the address, and each of those stores the new name.
    private long cost(String name, InetAddress address) {
        Names others = names.getOrDefault(address, Names.NONE);
        return others.characters() + (long) others.count() * name.length();
    }
}
