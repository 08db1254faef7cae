package io.epmesh.addon.relay;

import io.epmesh.core.epmd.EpmdDirectory;
import io.epmesh.core.lookup.Lookup;
import io.epmesh.core.lookup.Resolution;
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

/// Answers the EPMD server's lookups at a peer that has the relay. Called on the EPMD event loop,
/// never blocks.
record RelayDirectory(
        EpmdDirectory plain, RelayResolver resolver, PeerRelay relay, UnmappedNodes unmapped)
        implements Directory {
    @Override
    public Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local) {
        return answer(
                resolver.resolve(new Lookup(name, Optional.empty(), remote, local), plain.table()));
    }

    @Override
    public boolean redirects(InetAddress remote, InetAddress local) {
        return resolver.mayRelay(local) || plain.redirects(remote, local);
    }

    @Override
    public boolean defers(NodeName name, InetAddress remote) {
        return plain.defers(name, remote);
    }

    /// If no listener can be opened, the node is reported as not found, because connections to its
    /// own port would bypass cuts.
    @Override
    public CompletionStage<Optional<PortInfo>> redirect(
            NodeName name,
            Optional<Registration> registered,
            InetAddress remote,
            InetAddress local) {
        Lookup request = new Lookup(name, registered.map(Registration::info), remote, local);
        return plain.whenKnown(request)
                .thenCompose(_ -> resolve(request))
                .thenCompose(it ->
                        it instanceof Route.ViaRelay via
                                ? relay.open(via, local)
                                        .thenApply(port -> port.map(via.info()::withPort))
                                : CompletableFuture.completedFuture(answer(it)));
    }

    private static Optional<PortInfo> answer(Route route) {
        return route instanceof Route.Plain(Resolution it)
                ? EpmdDirectory.answer(it)
                : Optional.empty();
    }

    /// Resolves a lookup. If it arrived at an alias (a loopback address that stands for another
    /// host) and the mesh does not know the node, this also asks that host's own epmd.
    private CompletionStage<Route> resolve(Lookup request) {
        NameTable now = plain.table();
        Route known = resolver.resolve(request, now);
        return resolver.aliasedHost(request.local())
                .filter(_ -> known.equals(Route.UNKNOWN) && !request.name().isFull())
                .map(host -> unmapped.lookup(request.name(), host, now))
                .orElseGet(() -> CompletableFuture.completedFuture(known));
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
                        .flatMap(plain.table()::winnersOf)
                        .filter(it ->
                                aliased.isPresent() || it.source() != NodeEntry.Source.MAPPING)
                        .filter(it -> listed.add(it.node().name()))
                        .map(it -> new NamedPort(new NodeName(it.node().name()), it.port()))
                        .toList());
    }

    @Override
    public Optional<CompletionStage<List<NamedPort>>> moreNamesAt(InetAddress local) {
        return resolver.aliasedHost(local).flatMap(host -> unmapped.names(host, plain.table()));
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
        plain.stopRequested();
    }
}
