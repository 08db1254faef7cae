package io.epmesh.names.table;

import io.epmesh.base.network.Addresses;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The addresses to which members' mappings lead, for the word `mapped` of the allow lists. A
/// mapping that follows a peer does not count once that peer has left or was forgotten, so that it
/// does not let the peer's host back in. Immutable; any thread.
public final class MappedAddresses {
    static final MappedAddresses NONE = new MappedAddresses(HashTreePMap.empty(), 0);

    /// The number of mappings for each address. Invariant: all numbers are positive.
    private final PMap<InetAddress, Integer> counts;

    private final long removals;

    private MappedAddresses(PMap<InetAddress, Integer> counts, long removals) {
        this.counts = counts;
        this.removals = removals;
    }

    public boolean contains(InetAddress address) {
        return counts.containsKey(address);
    }

    boolean isEmpty() {
        return counts.isEmpty();
    }

    /// {@return how often an address has lost its last mapping}
    public long removals() {
        return removals;
    }

    /// @param byText by how much the number of mappings grows for each address
    MappedAddresses plus(Map<String, Integer> byText) {
        Map<InetAddress, Integer> growth = new HashMap<>();
        byText.forEach((text, count) ->
                Addresses.parse(text).ifPresent(it -> growth.merge(it, count, Integer::sum)));
        MappedAddresses next = this;
        for (Map.Entry<InetAddress, Integer> it : growth.entrySet()) {
            next = it.getValue() == 0 ? next : next.plus(it.getKey(), it.getValue());
        }
        return next;
    }

    private MappedAddresses plus(InetAddress address, int growth) {
        int count = counts.getOrDefault(address, 0) + growth;
        return count > 0
                ? new MappedAddresses(counts.plus(address, count), removals)
                : new MappedAddresses(counts.minus(address), removals + 1);
    }
}
