package io.epmesh.cli.doctor.inspection;

import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.names.FullName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The steps of an ordinary node before it connects: it resolves the host part, and asks the epmd
/// at that address. `doctor`, `shell` and `add-node` put them into words. An epmd is asked only
/// once, since a silent one takes seconds. Not thread-safe.
public final class EpmdResolution {
    /// Each call takes a few seconds at most.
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

    /// @param epmdPort the same on all hosts
    public EpmdResolution(FullName node, int epmdPort, Probes probes) {
        this.node = node;
        this.epmdPort = epmdPort;
        this.probes = probes;
    }

    /// The addresses of the host part, without the mesh.
    public List<InetAddress> hosts() {
        return probes.resolve(node.host());
    }

    public EpmdResult.OfLookup lookup(InetAddress host) {
        return lookups.computeIfAbsent(
                host, _ -> probes.port(new InetSocketAddress(host, epmdPort), node.name()));
    }

    /// Where the epmd of a host sends an ordinary node.
    public Optional<InetSocketAddress> byEpmd(InetAddress host) {
        return lookup(host) instanceof EpmdResult.Found(_, var info)
                ? Optional.of(new InetSocketAddress(host, info.port()))
                : Optional.empty();
    }

    /// False once an epmd has said so.
    public boolean isBeam() {
        return lookups.values().stream()
                .noneMatch(it -> it instanceof EpmdResult.Found(_, var info) && !info.isBeam());
    }

    /// Whether some epmd was asked, and none has answered. For a node that was not found.
    public boolean foundNoEpmd() {
        return !lookups.isEmpty() && !lookups.containsValue(new EpmdResult.NotFound());
    }
}
