package io.epmesh.core.epmd;

import io.epmesh.core.local.NameWaits;
import io.epmesh.core.lookup.Lookup;
import io.epmesh.core.lookup.Resolution;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// Gives the EPMD server's lookups to the [Resolver]. Called on the EPMD event loop, never blocks.
///
/// @param onStop run when an epmd client stops this peer
public record EpmdDirectory(Resolver resolver, Mesh mesh, NameWaits waits, Runnable onStop)
        implements Directory {
    public NameTable table() {
        return mesh.history().table();
    }

    @Override
    public Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local) {
        return answer(resolver.resolve(new Lookup(name, Optional.empty(), remote, local), table()));
    }

    @Override
    public boolean redirects(InetAddress remote, InetAddress local) {
        return resolver.seesOverrides(remote, table());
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

    @Override
    public CompletionStage<Optional<PortInfo>> redirect(
            NodeName name,
            Optional<Registration> registered,
            InetAddress remote,
            InetAddress local) {
        Lookup request = new Lookup(name, registered.map(Registration::info), remote, local);
        return whenKnown(request).thenApply(_ -> answer(resolver.resolve(request, table())));
    }

    /// Completes when the full name of a new node is known, if the lookup may need that.
    public CompletionStage<Void> whenKnown(Lookup request) {
        return pending(request.name(), request.remote())
                .orElseGet(() -> waits.needed(request.name().value()));
    }

    public static Optional<PortInfo> answer(Resolution resolution) {
        return switch (resolution) {
            case Resolution.Direct(NodeEntry entry) -> Optional.of(Resolver.portInfo(entry));
            case Resolution.SameHost(PortInfo info) -> Optional.of(info);
            case Resolution.Unknown _ -> Optional.empty();
        };
    }

    @Override
    public void stopRequested() {
        onStop.run();
    }
}
