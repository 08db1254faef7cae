package io.epmesh.addon.dns;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Passes queries to the system's name servers, in the order in which Erlang would ask them.
/// Thread-safe; the waiting is done on virtual threads.
///
/// Erlang waits 666 ms for this peer, then queries the system's servers itself, and later retries
/// here. So the query is hedged to the next server shortly before that, and a retry shares the
/// outcome of its first attempt.
final class Forwarder {
    /// How long one server may take before the next is asked too.
    static final long HEDGE_MILLIS = 500;

    private static final Executor THREADS =
            task -> Thread.ofVirtual().name("dns-query").start(task);

    private static final System.Logger LOG = System.getLogger(Forwarder.class.getName());

    sealed interface Outcome {}

    /// A server answered with NOERROR or NXDOMAIN.
    ///
    /// @param response may have the id of another query
    record Answered(ByteBuf response) implements Outcome {}

    /// No server answered, and at least one reported an error.
    record Failed() implements Outcome {}

    /// `resolv.conf` names no server.
    record NoServers() implements Outcome {}

    /// All servers timed out.
    record TimedOut() implements Outcome {}

    private record CacheKey(String bytesAfterId, Query.Transport transport) {}

    private final Supplier<List<InetSocketAddress>> servers;
    private final int timeoutMillis;
    private final Cache<CacheKey, CompletableFuture<Outcome>> slowQueries =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumSize(4_096)
                    .expireAfterWrite(Duration.ofSeconds(5))
                    .build();

    /// @param servers supplies the system's current servers; may block
    /// @param timeoutMillis for each of them
    Forwarder(Supplier<List<InetSocketAddress>> servers, int timeoutMillis) {
        this.servers = servers;
        this.timeoutMillis = timeoutMillis;
    }

    /// Forwards a query, or shares the outcome of an identical query that is in flight or was
    /// recently slow. The future completes exceptionally only on a bug.
    CompletableFuture<Outcome> forward(Query query, Query.Transport transport) {
        ByteBuf message = query.message();
        CacheKey cacheKey =
                new CacheKey(
                        ByteBufUtil.hexDump(
                                message, Short.BYTES, message.readableBytes() - Short.BYTES),
                        transport);
        long start = System.nanoTime();
        Supplier<Outcome> ask =
                () -> {
                    Outcome outcome = queryServers(query, transport);
                    if (System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(HEDGE_MILLIS)) {
                        slowQueries.invalidate(cacheKey);
                    }
                    return outcome;
                };
        CompletableFuture<Outcome> fresh = new CompletableFuture<>();
        CompletableFuture<Outcome> earlier = slowQueries.asMap().putIfAbsent(cacheKey, fresh);
        return (earlier != null ? earlier : fresh.completeAsync(ask, THREADS)).copy();
    }

    private Outcome queryServers(Query query, Query.Transport transport) {
        Iterator<InetSocketAddress> remaining = servers.get().iterator();
        if (!remaining.hasNext()) {
            return new NoServers();
        }
        CompletionService<Outcome> outcomes = new ExecutorCompletionService<>(THREADS);
        Outcome best = new TimedOut();
        try {
            for (int inFlight = 0;
                    !(best instanceof Answered) && (inFlight > 0 || remaining.hasNext()); ) {
                if (remaining.hasNext()) {
                    InetSocketAddress server = remaining.next();
                    var _ = outcomes.submit(() -> ask(server, query, transport));
                    inFlight++;
                }
                Future<Outcome> next = outcomes.poll(HEDGE_MILLIS, TimeUnit.MILLISECONDS);
                if (next != null) {
                    inFlight--;
                    best = next.get() instanceof TimedOut ? best : next.get();
                }
            }
            return best;
        } catch (ExecutionException | InterruptedException bug) { // nothing interrupts this thread
            throw new IllegalStateException(bug);
        }
    }

    private Outcome ask(InetSocketAddress server, Query query, Query.Transport transport) {
        try {
            ByteBuf response = new DnsClient(server, timeoutMillis).exchange(query, transport);
            DnsResponseCode code = DnsCodec.code(response);
            return code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN)
                    ? new Answered(response)
                    : new Failed();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "dns: no answer from {0}: {1}", server, e.toString());
            return e instanceof SocketTimeoutException ? new TimedOut() : new Failed();
        }
    }
}
