package io.epmesh.addon.dns.hosts;

import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostNodes;
import io.epmesh.names.FullName;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.watch.NameHistory;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The mesh's nodes, grouped by the host part of their names. Updated incrementally from the
/// [NameHistory]. Owned by the thread `resolver-files`.
final class NodesByHost {
    private Optional<NameHistory> followed = Optional.empty();
    private PMap<String, HostNodes> nodes = HashTreePMap.empty();

    /// Returns an immutable snapshot. Hosts without nodes are not in it.
    Map<String, HostNodes> current() {
        return nodes;
    }

    /// Returns whether the nodes of any host may have changed.
    boolean follow(NameHistory newest) {
        NameTable table = newest.table();
        Optional<Collection<FullName>> names =
                followed.flatMap(it -> newest.changedSince(it.version()));
        Set<String> hosts = new HashSet<>(hosts(names.orElseGet(table::names)));
        followed.ifPresent(it -> hosts.addAll(withOtherMappings(it.table(), table)));
        followed = Optional.of(newest);
        boolean hasChanged = names.isEmpty();
        if (hasChanged) {
            nodes = HashTreePMap.empty();
        }
        for (String host : hosts) {
            HostNodes now = HostNodes.of(table, host);
            HostNodes before = nodes.getOrDefault(host, HostNodes.NONE);
            // The sizes differ during an import, and comparing the entries is slow.
            if (now.mapped().size() != before.mapped().size() || !now.equals(before)) {
                nodes = now.isEmpty() ? nodes.minus(host) : nodes.plus(host, now);
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    /// Finds the hosts with registered nodes whose mappings have changed. The history records only
    /// changes of the entry that a lookup returns, so it misses a mapping that is hidden by a
    /// registration of the same name.
    @SuppressWarnings("ReferenceEquality") // unchanged maps are reused, and equals is slow
    private List<String> withOtherMappings(NameTable before, NameTable table) {
        if (before.snapshot().mappings() == table.snapshot().mappings()
                && before.peerHosts() == table.peerHosts()) {
            return List.of();
        }
        return nodes.entrySet().stream()
                .filter(it -> !it.getValue().registered().isEmpty())
                .filter(it ->
                        !it.getValue().mapped().equals(HostNodes.mappings(table, it.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static List<String> hosts(Collection<FullName> names) {
        return names.stream()
                .map(FullName::host)
                .distinct()
                .filter(DomainNames::isHostName)
                .toList();
    }
}
