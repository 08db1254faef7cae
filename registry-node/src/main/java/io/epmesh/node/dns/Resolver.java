package io.epmesh.node.dns;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.node.naming.NameHistory;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Decides who answers a query: the mesh, or the system's name servers. Called on the thread `dns`;
/// whatever waits for the network runs on a virtual thread.
///
/// A node that has this peer as its name server no longer follows `/etc/resolv.conf`. So its
/// queries outside [MeshZone] go to the servers that the file names now, and the mesh only fills in
/// hosts that those do not know. A refusal makes the node ask the system's servers itself.
final class Resolver {
    /// Queries that may wait for the network at a time. Further ones are refused.
    static final int MAX_WAITING = 128;

    private static final System.Logger LOG = System.getLogger(Resolver.class.getName());
    private static final Executor WAITING =
            task -> Thread.ofVirtual().name("dns-query").start(task);

    private final Supplier<NameHistory> names;
    private final BooleanSupplier hasJoined;
    private final Supplier<List<InetSocketAddress>> systemServers;
    private final MappedHosts mapped;
    private final NameIndex index;
    private final Semaphore turns = new Semaphore(MAX_WAITING);
    private final Cache<String, Boolean> unknownToSystem = shortMemory();

    /// @param systemServers may block
    Resolver(
            Supplier<NameHistory> names,
            BooleanSupplier hasJoined,
            Supplier<List<InetSocketAddress>> systemServers,
            MappedHosts mapped) {
        this.names = names;
        this.hasJoined = hasJoined;
        this.systemServers = systemServers;
        this.mapped = mapped;
        this.index = new NameIndex(names.get());
    }

    /// A cache for what the network said. It lasts long enough to serve a client's next attempt.
    static <K> Cache<K, Boolean> shortMemory() {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(4_096)
                .expireAfterWrite(Duration.ofSeconds(5))
                .build();
    }

    /// Returns the response. A stage that fails reports a bug.
    CompletableFuture<ByteBuf> resolve(Query query, Query.Transport transport) {
        if (!query.isStandard()) {
            return now(query, Answer.REFUSED, transport);
        }
        if (query.edns().filter(edns -> edns.version() != 0).isPresent()) {
            return now(query, Answer.UNKNOWN_EDNS, transport);
        }
        boolean isJoined = hasJoined.getAsBoolean(); // first, so that the index is no older
        index.follow(names.get());
        if (MeshZone.contains(query.name())) {
            MeshZone zone = new MeshZone(index, isJoined);
            return now(query, zone.answer(query.name(), query.type()), transport);
        }
        Optional<HostNames.Known> known = new HostNames(index).find(query.name(), query.type());
        if (known.orElse(null) instanceof HostNames.Answered(Answer answer)
                && isUnknownToSystem(query)) {
            return now(query, answer, transport);
        }
        if (!turns.tryAcquire()) {
            return now(query, Answer.REFUSED, transport);
        }
        Supplier<ByteBuf> response =
                known.isPresent()
                        ? () -> systemBeforeMesh(query, known.get(), transport)
                        : () -> systemAlone(query, transport);
        return CompletableFuture.supplyAsync(response, WAITING)
                .whenComplete((_, _) -> turns.release());
    }

    private static CompletableFuture<ByteBuf> now(
            Query query, Answer answer, Query.Transport transport) {
        return CompletableFuture.completedFuture(DnsCodec.encode(query, answer, transport));
    }

    private boolean isUnknownToSystem(Query query) {
        return unknownToSystem.getIfPresent(query.name()) != null;
    }

    private ByteBuf systemAlone(Query query, Query.Transport transport) {
        return askSystem(query, transport)
                .orElseGet(() -> DnsCodec.encode(query, Answer.REFUSED, transport));
    }

    private ByteBuf systemBeforeMesh(
            Query query, HostNames.Known known, Query.Transport transport) {
        if (!isUnknownToSystem(query)) {
            Optional<ByteBuf> response = askSystem(query, transport);
            if (response.isPresent()
                    && DnsCodec.code(response.get()).equals(DnsResponseCode.NOERROR)) {
                return response.get();
            }
            unknownToSystem.put(query.name(), true);
        }
        Answer answer =
                switch (known) {
                    case HostNames.Answered answered -> answered.answer();
                    case HostNames.Mapped host ->
                            Answer.ofAddresses(query.type(), List.of(mapped.address(host)));
                };
        return DnsCodec.encode(query, answer, transport);
    }

    /// Returns the first definite response: the name exists, or it does not.
    private Optional<ByteBuf> askSystem(Query query, Query.Transport transport) {
        for (InetSocketAddress server : systemServers.get()) {
            try {
                ByteBuf response = new DnsClient(server).exchange(query, transport);
                DnsResponseCode code = DnsCodec.code(response);
                if (code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN)) {
                    return Optional.of(response);
                }
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "dns: no answer from {0}: {1}", server, e.toString());
            }
        }
        return Optional.empty();
    }
}
