package io.epmesh.gossip.stack;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.gossip.discovery.JoinProblems;
import io.epmesh.gossip.transport.DialFailure;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.gossip.transport.PeerWarnings;
import io.epmesh.gossip.transport.PortCounters;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocketFactory;
import org.jgroups.util.Util;

/// The connections of one channel: their key, and what has become of each dial. Thread-safe.
final class StackSockets implements AutoCloseable {
    /// Dials fail at once for this long after a failure. JGroups dials an address for one thread at
    /// a time, so threads would otherwise pile up behind a host that is down.
    private static final Duration DIAL_BACKOFF = Duration.ofMillis(500);

    private final JoinProblems problems;
    private final PortCounters counters;
    private final Consumer<InetSocketAddress> onUnreachable;
    private final PeerWarnings warnings = new PeerWarnings();
    private final LongAdder rejected = new LongAdder();
    private final Set<Closeable> ports = ConcurrentHashMap.newKeySet();
    private final Set<StackSocket> open = ConcurrentHashMap.newKeySet();
    private final Set<StackSocket> answered = ConcurrentHashMap.newKeySet();
    private final Cache<InetSocketAddress, IOException> recentFailures =
            Caffeine.newBuilder().expireAfterWrite(DIAL_BACKOFF).executor(Runnable::run).build();

    private volatile Optional<SSLSocketFactory> tls = Optional.empty();
    private volatile int silenceMillis;
    private volatile boolean isClosed;

    /// @param onUnreachable gets each address at which a dial has found no peer, on JGroups'
    ///   threads
    StackSockets(
            JoinProblems problems,
            PortCounters counters,
            Consumer<InetSocketAddress> onUnreachable) {
        this.problems = problems;
        this.counters = counters;
        this.onUnreachable = onUnreachable;
    }

    /// Switches to a key. Open connections end, so none outlives the trust in its key.
    void use(MeshKey key) throws IOException {
        tls = Optional.of(key.forSockets());
        open.forEach(Util::close);
    }

    /// Sets the read timeout of new connections. A connection that survives a partition would
    /// otherwise carry nothing until TCP's next retransmission, which may take minutes.
    void limitSilence(long millis) {
        silenceMillis = Math.clamp(millis, 0, Integer.MAX_VALUE);
    }

    /// The read timeout of connections; 0 for no timeout.
    int silenceMillis() {
        return silenceMillis;
    }

    /// Whether a connection that this peer has opened works.
    boolean isAnswered() {
        return !answered.isEmpty();
    }

    /// The number of incoming connections that failed to authenticate with the mesh key.
    long rejectedCount() {
        return rejected.sum();
    }

    ServerSocket newPort() throws IOException {
        StackPort port = new StackPort(this);
        ports.add(port);
        return port;
    }

    void dialling(InetSocketAddress to) throws IOException {
        IOException last = recentFailures.getIfPresent(to);
        if (last != null) {
            counters.countDeferredDial();
            throw new SocketException(last.getMessage());
        }
        counters.countDial();
    }

    /// Registers a new connection, and returns its TLS socket factory; empty without a key. The
    /// connection is registered first, so that a concurrent [#use] or [#close] cannot miss it.
    Optional<SSLSocketFactory> opened(StackSocket socket) throws SocketException {
        open.add(socket);
        if (isClosed) {
            throw new SocketException("the channel is closed");
        }
        return tls;
    }

    void answered(InetSocketAddress dialled, StackSocket socket) {
        answered.add(socket);
        problems.answered(dialled);
        problems.keyAccepted(dialled.getAddress());
    }

    void failed(InetSocketAddress dialled, DialFailure.Step step, IOException cause) {
        DialFailure failure = DialFailure.of(step, cause);
        problems.failed(dialled, failure);
        noteKey(dialled.getAddress(), cause);
        if (failure.step() != DialFailure.Step.ANSWER) { // ANSWER may be a duplicate being closed
            recentFailures.put(dialled, cause);
        }
        if (step == DialFailure.Step.CONNECT || failure.step() == DialFailure.Step.KEY) {
            onUnreachable.accept(dialled);
        }
    }

    void admitted(InetAddress caller) {
        problems.keyAccepted(caller);
    }

    void rejected(InetAddress caller, IOException cause) {
        rejected.increment();
        noteKey(caller, cause);
    }

    private void noteKey(InetAddress host, IOException cause) {
        if (PeerWarnings.isOtherKey(cause)) {
            warnings.failed(host, cause);
            problems.otherKey(host);
        }
    }

    void closed(StackSocket socket) {
        open.remove(socket);
        answered.remove(socket);
    }

    /// Closes all sockets. That includes listening ports, which JGroups leaves open if a later
    /// protocol fails to start.
    @Override
    public void close() {
        isClosed = true;
        ports.forEach(Util::close);
        open.forEach(Util::close);
    }
}
