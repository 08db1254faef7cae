package io.epmesh.addon.dns;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.addon.dns.hosts.HostsSelection;
import io.epmesh.addon.dns.hosts.MappedHosts;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostLocation;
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
import java.util.stream.Stream;

/// Decides whether the mesh or the system's name servers answer a query. Called on the thread
/// `dns`; anything that waits for the network runs on a virtual thread.
///
/// A node that has this peer as its name server no longer follows `/etc/resolv.conf`. So its
/// queries outside [MeshZone] go to the servers that the file names now, and the mesh only fills in
/// hosts that those do not know. A refusal makes the node ask the system's servers itself.
final class Responder {
    /// The maximum number of queries that wait for the network at the same time. Further queries
    /// are refused.
    static final int MAX_WAITING = 128;

    /// How long a query for a host of the mesh waits for the system's servers: long enough to try a
    /// second server, and shorter than Erlang's timeout.
    private static final Duration SYSTEM_TIMEOUT = Duration.ofMillis(Forwarder.HEDGE_MILLIS + 80);

    private final MeshView mesh;
    private final Supplier<HostsSelection.Result> hosts;
    private final Forwarder system;
    private final MappedHosts mapped;
    private final Deadlines deadlines;
    private final NameIndex index;
    private final Semaphore permits = new Semaphore(MAX_WAITING);
    private final Cache<CacheKey, Boolean> unknownToSystem = shortLivedCache();

    private record CacheKey(String name, int type) {}

    /// The mesh's answer for a host.
    ///
    /// @param mayBlock whether computing the answer may wait for the network
    /// @param holdsInOutage whether the answer may also be used when the system's name servers fail
    ///   or time out
    private record MeshAnswer(Supplier<DnsAnswer> answer, boolean mayBlock, boolean holdsInOutage) {
        MeshAnswer(DnsAnswer answer) {
            this(() -> answer, false, true);
        }
    }

    /// @param hosts the current hosts file, and the hosts of the mesh that the system resolves
    Responder(
            MeshView mesh,
            Supplier<HostsSelection.Result> hosts,
            Forwarder system,
            MappedHosts mapped,
            Deadlines deadlines) {
        this.mesh = mesh;
        this.hosts = hosts;
        this.system = system;
        this.mapped = mapped;
        this.deadlines = deadlines;
        this.index = new NameIndex(mesh.history());
    }

    /// A cache for network results, which live long enough to serve a client's retry.
    static <K, V> Cache<K, V> shortLivedCache() {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(4_096)
                .expireAfterWrite(Duration.ofSeconds(5))
                .build();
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
        Optional<MeshAnswer> meshAnswer = meshAnswer(query);
        boolean skipsSystem = meshAnswer.isPresent() && isUnknownToSystem(query);
        if (skipsSystem && !meshAnswer.get().mayBlock()) {
            return respondNow(query, meshAnswer.get().answer().get(), transport);
        }
        if (!permits.tryAcquire()) {
            return respondNow(query, DnsAnswer.REFUSED, transport);
        }
        CompletableFuture<Forwarder.Outcome> outcome =
                skipsSystem
                        ? CompletableFuture.completedFuture(
                                new Forwarder.Answered(
                                        DnsCodec.encode(query, DnsAnswer.NO_SUCH_NAME, transport)))
                        : system.forward(query, transport);
        CompletableFuture<Optional<ByteBuf>> response =
                meshAnswer.isPresent()
                        ? systemBeforeMesh(query, transport, outcome, meshAnswer.get())
                        : outcome.thenApply(it -> systemOnly(query, transport, it));
        var _ =
                CompletableFuture.allOf(outcome, response)
                        .whenComplete((_, _) -> permits.release());
        return response;
    }

    private static CompletableFuture<Optional<ByteBuf>> respondNow(
            Query query, DnsAnswer answer, Query.Transport transport) {
        return CompletableFuture.completedFuture(
                Optional.of(DnsCodec.encode(query, answer, transport)));
    }

    private Optional<MeshAnswer> meshAnswer(Query query) {
        HostNames names = new HostNames(index);
        Optional<InetAddress> reverse = DomainNames.fromReverse(query.name());
        if (reverse.isPresent()) {
            return names.nameOf(reverse.get())
                    .map(host -> List.of(new DnsAnswer.Pointer(host)))
                    .map(records -> new MeshAnswer(DnsAnswer.of(query.type(), records)));
        }
        // The hosts file takes precedence, so that DNS answers agree with it. The file also lists
        // peers that were known before this peer restarted.
        List<InetAddress> listed = hosts.get().file().addresses(query.name());
        if (!listed.isEmpty()) {
            return Optional.of(new MeshAnswer(DnsAnswer.ofAddresses(query.type(), listed)));
        }
        return names.locate(query.name())
                .map(location -> {
                    boolean isMapped = location instanceof HostLocation.Mapped;
                    return new MeshAnswer(
                            () -> DnsAnswer.ofAddresses(query.type(), addresses(location)),
                            isMapped,
                            !isResolved(query) && (isMapped || names.isOfPeer(query.name())));
                });
    }

    private boolean isResolved(Query query) {
        return hosts.get().resolved().hosts().containsKey(query.name());
    }

    /// Answers with the addresses that the system last returned for a host, plus any that the hosts
    /// file adds for the other address family.
    private DnsAnswer lastKnown(Query query) {
        HostsSelection.Result now = hosts.get();
        return DnsAnswer.ofAddresses(
                query.type(),
                Stream.of(now.resolved(), now.file())
                        .flatMap(file -> file.addresses(query.name()).stream())
                        .distinct()
                        .toList());
    }

    private List<InetAddress> addresses(HostLocation location) {
        return switch (location) {
            case HostLocation.Direct(List<InetAddress> addresses) -> addresses;
            case HostLocation.Relayed(String host) -> List.of(mapped.alias(host));
            case HostLocation.Mapped host -> List.of(mapped.address(host));
        };
    }

    private boolean isUnknownToSystem(Query query) {
        return (hosts.get().file().hosts().containsKey(query.name()) && !isResolved(query))
                || unknownToSystem.getIfPresent(cacheKey(query)) != null;
    }

    private static CacheKey cacheKey(Query query) {
        return new CacheKey(query.name(), query.type().intValue());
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

    private CompletableFuture<Optional<ByteBuf>> systemBeforeMesh(
            Query query,
            Query.Transport transport,
            CompletableFuture<Forwarder.Outcome> outcome,
            MeshAnswer meshAnswer) {
        CompletableFuture<Forwarder.Outcome> inTime = outcome.copy();
        if (!isResolved(query) && meshAnswer.holdsInOutage()) {
            var _ =
                    inTime.completeOnTimeout(
                            new Forwarder.TimedOut(),
                            deadlines.of(SYSTEM_TIMEOUT).toMillis(),
                            TimeUnit.MILLISECONDS);
        }
        return inTime.thenApplyAsync(
                it -> {
                    if (it instanceof Forwarder.Answered(ByteBuf response)
                            && DnsCodec.hasRecords(response)) {
                        return Optional.of(DnsCodec.asResponseTo(query, response));
                    }
                    if (it instanceof Forwarder.NoServers && isResolved(query)) {
                        return Optional.of(DnsCodec.encode(query, lastKnown(query), transport));
                    }
                    boolean isOutage =
                            it instanceof Forwarder.Failed || it instanceof Forwarder.TimedOut;
                    if (isOutage && !meshAnswer.holdsInOutage()) {
                        return systemOnly(query, transport, it);
                    }
                    unknownToSystem.asMap().putIfAbsent(cacheKey(query), true);
                    return Optional.of(
                            DnsCodec.encode(query, meshAnswer.answer().get(), transport));
                },
                Forwarder.THREADS);
    }
}
