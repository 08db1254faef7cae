package io.epmesh.core.epmd;

import io.epmesh.core.local.NameWaits;
import io.epmesh.core.lookup.Lookup;
import io.epmesh.core.lookup.Resolution;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Gives the EPMD server's lookups to the [Resolver]. Called on the EPMD event loop, never blocks.
///
/// @param onStop run when an epmd client stops this peer
public record EpmdDirectory(
        Resolver resolver,
        Mesh mesh,
        RelayPorts relay,
        UnmappedNodes unmapped,
        NameWaits waits,
        Runnable onStop)
        implements Directory {
    public interface RelayPorts {
        /// Opens a listener that leads to a node, for a client whose name is not known yet.
        ///
        /// @return its port; empty if none can be opened, which is logged
        CompletionStage<Optional<Integer>> open(Resolution.ViaRelay target, InetAddress listenOn);
    }

    private NameTable table() {
        return mesh.history().table();
    }

    @Override
    public Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local) {
        return answer(
                resolver.resolve(new Lookup.Epmd(name, Optional.empty(), remote, local), table()));
    }

    @Override
    public boolean redirects(InetAddress remote, InetAddress local) {
        return resolver.mayRedirect(remote, local, table());
    }

    @Override
    public boolean defers(NodeName name, InetAddress remote) {
        return pending(name, remote).isPresent();
    }

    private Optional<CompletionStage<Void>> pending(NodeName name, InetAddress remote) {
        return name.isFull() && resolver.answersFullNames(remote)
                ? mesh.pendingName(name.value())
                : Optional.empty();
    }

    /// Answers a lookup, with the port of a relay listener where the resolver requires one. If no
    /// listener can be opened, the node is reported as not found, because connections to its own
    /// port would bypass cuts.
    @Override
    public CompletionStage<Optional<PortInfo>> redirect(
            NodeName name,
            Optional<Registration> registered,
            InetAddress remote,
            InetAddress local) {
        Lookup.Epmd request =
                new Lookup.Epmd(name, registered.map(Registration::info), remote, local);
        return pending(name, remote)
                .orElseGet(() -> waits.needed(name.value()))
                .thenCompose(_ -> resolve(request))
                .thenCompose(it -> redirect(it, local));
    }

    /// Resolves a lookup. If it arrived at an alias (a loopback address that stands for another
    /// host) and the mesh does not know the node, this also asks that host's own epmd.
    private CompletionStage<Resolution> resolve(Lookup.Epmd request) {
        NameTable now = table();
        Resolution known = resolver.resolve(request, now);
        return resolver.aliasedHost(request.local())
                .filter(_ -> known instanceof Resolution.Unknown && !request.name().isFull())
                .map(host -> unmapped.lookup(request.name(), host, now))
                .orElseGet(() -> CompletableFuture.completedFuture(known));
    }

    private CompletionStage<Optional<PortInfo>> redirect(Resolution resolution, InetAddress local) {
        return resolution instanceof Resolution.ViaRelay via
                ? relay.open(via, local).thenApply(port -> port.map(via.info()::withPort))
                : CompletableFuture.completedFuture(answer(resolution));
    }

    /// Converts a result to an EPMD answer; empty if it would need a relay listener.
    private static Optional<PortInfo> answer(Resolution resolution) {
        return switch (resolution) {
            case Resolution.Direct(NodeEntry entry) -> Optional.of(Resolver.portInfo(entry));
            case Resolution.SameHost(PortInfo info) -> Optional.of(info);
            case Resolution.ViaRelay _, Resolution.Unknown _ -> Optional.empty();
        };
    }

    /// The nodes to list for a NAMES request that arrived at a special local address; empty for any
    /// other address. At an alias, which stands for another host, they are that host's nodes. At an
    /// address of the mesh host, they are the registered nodes with that shared host part. Each
    /// short name appears once.
    @Override
    public Optional<List<NamedPort>> namesAt(InetAddress local) {
        Optional<String> aliased = resolver.aliasedHost(local);
        List<String> hosts = aliased.map(List::of).orElseGet(() -> resolver.meshHostsAt(local));
        if (hosts.isEmpty()) {
            return Optional.empty();
        }
        Set<String> listed = new HashSet<>();
        return Optional.of(
                hosts.stream()
                        .sorted()
                        .flatMap(table()::winnersOf)
                        .filter(it ->
                                aliased.isPresent() || it.source() != NodeEntry.Source.MAPPING)
                        .filter(it -> listed.add(it.node().name()))
                        .map(it -> new NamedPort(new NodeName(it.node().name()), it.port()))
                        .toList());
    }

    @Override
    public Optional<CompletionStage<List<NamedPort>>> moreNamesAt(InetAddress local) {
        return resolver.aliasedHost(local).flatMap(host -> unmapped.names(host, table()));
    }

    /// The host part implied by registering at an address of the mesh host. Empty for other
    /// addresses, and if both names of the mesh host resolve to this address. The host part is then
    /// learned from the node.
    @Override
    public Optional<String> hostAt(InetAddress local) {
        List<String> hosts = resolver.meshHostsAt(local);
        return hosts.size() == 1 ? Optional.of(hosts.getFirst()) : Optional.empty();
    }

    @Override
    public void stopRequested() {
        onStop.run();
    }
}
