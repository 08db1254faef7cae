package io.epmesh.addon.dns;

import io.epmesh.addon.dns.hosts.HostsSelection;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.MeshView;
import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Decides whether the mesh or the system's name servers answer a query. Called on the thread
/// `dns`; anything that waits for the network runs on a virtual thread.
///
/// A node that has this peer as its name server no longer follows `/etc/resolv.conf`. So its
/// queries outside [MeshZone] go to the servers that the file names now, and the mesh only fills in
/// the hosts file's names and the targets of its SRV records. A refusal makes the node ask the
/// system's servers itself.
final class Responder {
    /// The maximum number of queries that wait for the network at the same time. Further queries
    /// are refused.
    static final int MAX_WAITING = 128;

    /// How long a query for a peer's host waits for the system's servers: long enough to try a
    /// second server, and shorter than Erlang's timeout.
    private static final Duration SYSTEM_TIMEOUT = Duration.ofMillis(Forwarder.HEDGE_MILLIS + 80);

    private final MeshView mesh;
    private final Deadlines deadlines;
    private final Supplier<HostsSelection.Result> hosts;
    private final Forwarder system;
    private final NameIndex index;
    private final Semaphore permits = new Semaphore(MAX_WAITING);

    /// @param hosts the current hosts file, and the hosts of the mesh that the system resolves
    Responder(
            MeshView mesh,
            Supplier<HostsSelection.Result> hosts,
            Forwarder system,
            Deadlines deadlines) {
        this.deadlines = deadlines;
        this.mesh = mesh;
        this.hosts = hosts;
        this.system = system;
        this.index = new NameIndex(mesh.history());
    }

    /// Returns the response, or empty if the system's servers time out: the client then reports a
    /// timeout as it would without this peer. The future fails only on a bug.
    CompletableFuture<Optional<ByteBuf>> respond(Query query, Query.Transport transport) {
        if (!query.isStandard()) {
            return respondNow(query, DnsAnswer.REFUSED, transport);
        }
        if (query.edns().filter(edns -> edns.version() != 0).isPresent()) {
            return respondNow(query, DnsAnswer.UNKNOWN_EDNS, transport);
        }
        boolean isJoined = mesh.hasJoined(); // read first, so the index is at least as new
        index.follow(mesh.history());
        if (DomainNames.isInMeshZone(query.name())) {
            MeshZone zone = new MeshZone(index, isJoined);
            return respondNow(query, zone.answer(query.name(), query.type()), transport);
        }
        if (MeshZone.hasSearchSuffix(query.name())) {
            return respondNow(query, DnsAnswer.NO_SUCH_NAME, transport);
        }
        HostsSelection.Result known = hosts.get();
        List<InetAddress> listed = known.plainFile().addresses(query.name());
        boolean isResolved = known.resolved().hosts().containsKey(query.name());
        if (!listed.isEmpty() && !isResolved) {
            return respondNow(query, DnsAnswer.ofAddresses(query.type(), listed), transport);
        }
        if (!permits.tryAcquire()) {
            return respondNow(query, DnsAnswer.REFUSED, transport);
        }
        List<InetAddress> ours = listed.isEmpty() ? ofPeer(query.name()) : listed;
        CompletableFuture<Forwarder.Outcome> forwarded =
                system.forward(query, transport).whenComplete((_, _) -> permits.release()).copy();
        if (!ours.isEmpty() && !isResolved) {
            long millis = deadlines.of(SYSTEM_TIMEOUT).toMillis();
            var _ =
                    forwarded.completeOnTimeout(
                            new Forwarder.TimedOut(), millis, TimeUnit.MILLISECONDS);
        }
        return forwarded.thenApply(outcome -> {
            if (ours.isEmpty() || !isUnknown(outcome, isResolved)) {
                return systemOnly(query, transport, outcome);
            }
            DnsAnswer answer = DnsAnswer.ofAddresses(query.type(), ours);
            return Optional.of(DnsCodec.encode(query, answer, transport));
        });
    }

    private static CompletableFuture<Optional<ByteBuf>> respondNow(
            Query query, DnsAnswer answer, Query.Transport transport) {
        return CompletableFuture.completedFuture(
                Optional.of(DnsCodec.encode(query, answer, transport)));
    }

    /// The addresses of the peer with this host name, which an SRV record may have as its target.
    /// The hosts file lacks such a name if `/etc/hosts` has it, or until it has been checked.
    private List<InetAddress> ofPeer(String name) {
        return index.peer(name).filter(_ -> DomainNames.isHostName(name)).stream()
                .flatMap(peer -> peer.advertise().stream())
                .flatMap(literal -> Addresses.parseRemote(literal).stream())
                .toList();
    }

    /// Whether the system's servers lack a name. An outage does not show that for a name that the
    /// system has resolved before.
    private static boolean isUnknown(Forwarder.Outcome outcome, boolean isResolved) {
        return switch (outcome) {
            case Forwarder.Answered(ByteBuf response) -> !DnsCodec.hasRecords(response);
            case Forwarder.NoServers _ -> true;
            case Forwarder.TimedOut _, Forwarder.Failed _ -> !isResolved;
        };
    }

    private static Optional<ByteBuf> systemOnly(
            Query query, Query.Transport transport, Forwarder.Outcome outcome) {
        return switch (outcome) {
            case Forwarder.Answered(ByteBuf response) ->
                    Optional.of(DnsCodec.asResponseTo(query, response));
            // Erlang's resolver also reports NXDOMAIN when it has no name servers.
            case Forwarder.NoServers _ ->
                    Optional.of(DnsCodec.encode(query, DnsAnswer.NO_SUCH_NAME, transport));
            case Forwarder.TimedOut _ when transport == Query.Transport.UDP -> Optional.empty();
            case Forwarder.TimedOut _, Forwarder.Failed _ ->
                    Optional.of(DnsCodec.encode(query, DnsAnswer.REFUSED, transport));
        };
    }
}
