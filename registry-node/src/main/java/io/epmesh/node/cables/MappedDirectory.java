package io.epmesh.node.cables;

import io.epmesh.epmd.Directory;
import io.epmesh.epmd.NamedPort;
import io.epmesh.epmd.NodeName;
import io.epmesh.epmd.PortInfo;
import io.epmesh.epmd.Registration;
import io.epmesh.node.kernel.OwnAddresses;
import io.epmesh.node.local.HostAliases;
import io.epmesh.node.naming.FullName;
import io.epmesh.node.naming.NameTable;
import io.epmesh.node.naming.NodeEntry;
import io.epmesh.relay.OpenResult;
import io.epmesh.relay.Place;
import io.epmesh.relay.PortRange;
import io.epmesh.relay.Route;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/// A directory that applies mappings for ordinary nodes, which ask for short names only. At the
/// alias of a host it stands in for that host's epmd, and leads through the relay. To other hosts
/// it gives the port of a mapping that overrides a registration. Called on the EPMD event loop.
///
/// @param known answers everything else
/// @param table the newest
/// @param aliases tells which host an address stands for
/// @param relay opens a listener
public record MappedDirectory(
        Directory known,
        Supplier<NameTable> table,
        HostAliases aliases,
        Function<Route, CompletionStage<OpenResult>> relay)
        implements Directory {
    private static final System.Logger LOG = System.getLogger(MappedDirectory.class.getName());

    @Override
    public boolean detours(InetAddress remote, InetAddress local) {
        return aliases.hostAt(local).isPresent()
                || !overrides(remote).isEmpty()
                || known.detours(remote, local);
    }

    @Override
    public CompletionStage<Optional<PortInfo>> detour(
            NodeName name,
            Optional<Registration> registered,
            InetAddress remote,
            InetAddress local) {
        Optional<String> host = aliases.hostAt(local);
        if (host.isPresent() && !name.isFull()) {
            return FullName.read(name.value() + "@" + host.get())
                    .flatMap(table.get()::lookup)
                    .flatMap(entry -> route(entry, local))
                    .map(this::open)
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
        }
        Optional<PortInfo> overridden = registered.flatMap(it -> overridden(it, remote));
        if (overridden.isPresent()) {
            return CompletableFuture.completedFuture(overridden);
        }
        return known.detours(remote, local)
                ? known.detour(name, registered, remote, local)
                : Directory.super.detour(name, registered, remote, local);
    }

    private Map<FullName, Integer> overrides(InetAddress remote) {
        Map<FullName, Integer> ports = table.get().overriddenHere();
        return ports.isEmpty() || OwnAddresses.contains(remote) ? Map.of() : ports;
    }

    private Optional<PortInfo> overridden(Registration registration, InetAddress remote) {
        return table.get()
                .lookupHere(registration.name().value())
                .map(entry -> overrides(remote).get(entry.node()))
                .map(registration.info()::withPort);
    }

    private Optional<Route> route(NodeEntry entry, InetAddress alias) {
        String unknown = "unknown@" + table.get().hostsHere().getFirst();
        return TargetLocator.address(entry.address(), entry.port())
                .map(address ->
                        new Route(
                                alias,
                                entry.node().toString(),
                                new Place.Near(List.of(address)),
                                Optional.empty(),
                                unknown,
                                PortRange.ANY));
    }

    private CompletionStage<Optional<PortInfo>> open(Route route) {
        return relay.apply(route).thenApply(result -> port(route, result));
    }

    private static Optional<PortInfo> port(Route route, OpenResult result) {
        return switch (result) {
            case OpenResult.Opened(int port) -> Optional.of(PortInfo.ofErlangNode(port));
            case OpenResult.Refused(String reason) -> {
                LOG.log(Level.WARNING, "relay: no port for {0}: {1}", route.target(), reason);
                yield Optional.empty();
            }
        };
    }

    @Override
    public Optional<List<NamedPort>> namesAt(InetAddress local) {
        return aliases.hostAt(local).map(this::names).or(() -> known.namesAt(local));
    }

    private List<NamedPort> names(String host) {
        return table.get()
                .winnersOf(host)
                .map(entry -> new NamedPort(new NodeName(entry.node().name()), entry.port()))
                .toList();
    }

    @Override
    public boolean registered(Registration registration) {
        return known.registered(registration);
    }

    @Override
    public void unregistered(Registration registration) {
        known.unregistered(registration);
    }

    @Override
    public Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local) {
        return known.lookup(name, remote, local);
    }

    @Override
    public Optional<String> hostAt(InetAddress local) {
        return known.hostAt(local);
    }

    @Override
    public void stopRequested() {
        known.stopRequested();
    }
}
