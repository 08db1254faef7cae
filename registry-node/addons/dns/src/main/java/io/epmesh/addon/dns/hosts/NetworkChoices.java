package io.epmesh.addon.dns.hosts;

import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostNodes;
import io.epmesh.names.table.NameTable;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Logs which address nodes dial for a host whose name resolves to another address than its peer
/// advertises. The thread `resolver-files` owns the mutable field.
final class NetworkChoices {
    private static final Logger LOG = System.getLogger(NetworkChoices.class.getName());

    /// The last message for each host. It is kept while the host has no nodes, so that the restart
    /// of a node does not repeat it.
    private final Map<String, String> logged = new HashMap<>();

    /// @param hosts the host parts of the nodes in the table
    /// @param resolved the system's answers
    void log(NameTable table, Set<String> hosts, HostsFile resolved) {
        logged.keySet().removeIf(host -> !resolved.hosts().containsKey(DomainNames.lower(host)));
        for (String host : hosts) {
            choice(table, host, resolved.addresses(DomainNames.lower(host)))
                    .filter(text -> !text.equals(logged.put(host, text)))
                    .ifPresent(text -> LOG.log(Level.INFO, "network: {0}", text));
        }
    }

    private static Optional<String> choice(
            NameTable table, String host, List<InetAddress> resolved) {
        if (resolved.isEmpty()) {
            return Optional.empty();
        }
        return table.registeredOn(host)
                .limit(HostNodes.SAMPLE)
                .filter(node -> !table.isOwn(node) && node.port() != 0)
                .findFirst()
                .flatMap(node -> node.networkChoice(resolved));
    }
}
