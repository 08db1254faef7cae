package io.epmesh.doctor.inspection;

import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.names.FullName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Repeats what a standard Erlang node does before it connects: resolve the host part, and ask the
/// epmd at that address. `doctor`, `shell` and `add-node` report the results. Each epmd is asked
/// only once, because an unresponsive one takes seconds. Not thread-safe.
public final class EpmdResolution {
    /// The network operations that the resolution needs. Each call takes a few seconds at most.
    public interface Probes {
        /// Resolves a host name or an address literal; empty if it is not known. Thread-safe.
        List<InetAddress> resolve(String host);

        /// Asks an epmd for a node, by its short name.
        EpmdResult.OfLookup port(InetSocketAddress epmd, String name);
    }

    private final FullName node;
    private final int epmdPort;
    private final Probes probes;
    private final Map<InetAddress, EpmdResult.OfLookup> lookups = new HashMap<>();

    /// @param epmdPort the EPMD port, which is the same on all hosts
    public EpmdResolution(FullName node, int epmdPort, Probes probes) {
        this.node = node;
        this.epmdPort = epmdPort;
        this.probes = probes;
    }

    /// The addresses of the node's host part, according to the system's resolver.
    public List<InetAddress> hosts() {
        return probes.resolve(node.host());
    }

    public EpmdResult.OfLookup lookup(InetAddress host) {
        return lookups.computeIfAbsent(
                host, _ -> probes.port(new InetSocketAddress(host, epmdPort), node.name()));
    }

    /// The node's address and port according to the epmd at `host`; empty if the lookup fails.
    public Optional<InetSocketAddress> byEpmd(InetAddress host) {
        return lookup(host) instanceof EpmdResult.Found(_, var info)
                ? Optional.of(new InetSocketAddress(host, info.port()))
                : Optional.empty();
    }

    /// Whether the node is assumed to be an Erlang VM. False once a lookup has returned another
    /// type, such as a C node.
    public boolean isBeam() {
        return lookups.values().stream()
                .noneMatch(it -> it instanceof EpmdResult.Found(_, var info) && !info.isBeam());
    }

    /// Whether at least one epmd was asked, and none answered. Valid only if no lookup has found
    /// the node.
    public boolean foundNoEpmd() {
        return !lookups.isEmpty() && !lookups.containsValue(new EpmdResult.NotFound());
    }
}
