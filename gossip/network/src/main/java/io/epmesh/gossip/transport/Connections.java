package io.epmesh.gossip.transport;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Chooses the connection for each frame, dials where there is none, and reports how connections
/// end. Owned by the event loop.
final class Connections implements Connection.Owner {
    private static final System.Logger LOG = System.getLogger(Connections.class.getName());

    /// The maximum number of addresses that are tracked: those that this peer is connected to, or
    /// has recently tried.
    private static final int MAX_LINKS = 4_096;

    /// The delay between the first and the second attempt to reopen a connection.
    private static final long REOPEN_MILLIS = 50;

    /// A seed is reported as a problem after this time, although its handshake goes on.
    private static final long SLOW_HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Hello hello;
    private final Bootstrap connector;
    private final Backlog backlog;
    private final PortCounters counters;
    private final GossipPort.Listener listener;
    private final Duration unacknowledged;
    private final LongSupplier nanoTime;
    private final PendingHellos pendingHellos;
    private final PeerWarnings warnings = new PeerWarnings();
    private final TwoWayConnections twoWay = new TwoWayConnections();
    private final AnswerTimeout answerTimeout = new AnswerTimeout();
    private final RandomGenerator random = new SplittableRandom();
    private final DialBudget budget;
    private final Set<Connection> dialling = new HashSet<>();
    private final ChannelGroup channels;

    /// The dial state of each address. If an entry is evicted, the idle timeout closes its
    /// connection.
    private final Cache<InetSocketAddress, Link> links =
            Caffeine.newBuilder().maximumSize(MAX_LINKS).executor(Runnable::run).build();

    private Optional<Tls> tls;
    private boolean closed;

    /// For IPv4 and for IPv6, the first local address at which another peer has connected. Any
    /// thread may read the list.
    private final List<InetAddress> firstCalledAt = new CopyOnWriteArrayList<>();

    Connections(
            Hello hello,
            Optional<Tls> tls,
            Bootstrap connector,
            PortCounters counters,
            Backlog backlog,
            Duration unacknowledged,
            GossipPort.Listener listener) {
        this.counters = counters;
        this.hello = hello;
        this.tls = tls;
        this.connector = connector;
        this.backlog = backlog;
        this.listener = listener;
        this.unacknowledged = unacknowledged;
        this.nanoTime = connector.config().group().next().ticker()::nanoTime;
        this.pendingHellos = new PendingHellos(nanoTime);
        this.budget = new DialBudget(random, nanoTime.getAsLong());
        this.channels = new DefaultChannelGroup(connector.config().group().next());
    }

    /// Sends to a peer. A connection with an outdated key serves until its successor is open.
    void send(Destination to, byte[] frame) {
        Optional<Connection> chosen = twoWay.to(to);
        if (chosen.isEmpty() || isOutdated(chosen.get())) {
            Link link = link(to.listens());
            if (link.open == null || isOutdated(link.open)) {
                dial(to.listens(), to);
            }
            chosen = chosen.or(link::connection);
        }
        reportObstacle(to, chosen);
        chosen.ifPresent(it -> it.addressee = to);
        chosen.ifPresentOrElse(it -> it.send(frame), () -> backlog.drop(frame));
    }

    /// Tells the listener if a frame cannot arrive now, because the peer is unreachable or the
    /// connection is still opening. After a handshake has timed out, further handshakes are not
    /// reported, since a frozen peer would otherwise count as connecting forever.
    private void reportObstacle(Destination to, Optional<Connection> chosen) {
        boolean leadsToAnother =
                chosen.flatMap(Connection::other)
                        .filter(it -> !it.peer().equals(to.peer()))
                        .isPresent();
        if (leadsToAnother || chosen.filter(Connection::isUnacknowledged).isPresent()) {
            listener.unreachable(to.peer());
        } else if (chosen.filter(Connection::isOpen).isEmpty()) {
            Link.Failure failure = link(to.listens()).failure;
            if (chosen.isEmpty() && failure == Link.Failure.UNREACHABLE) {
                listener.unreachable(to.peer());
            } else if (failure != Link.Failure.SLOW) {
                listener.connecting(to.peer());
            }
        }
    }

    /// Sends to a peer without dialling.
    void sendIfConnected(Destination to, byte[] frame) {
        Optional<Connection> chosen = twoWay.to(to);
        if (chosen.isEmpty() || chosen.get().isUnacknowledged()) {
            listener.unreachable(to.peer());
        }
        chosen.ifPresentOrElse(it -> it.send(frame), () -> backlog.drop(frame));
    }

    /// Sends to any peer at an address. A load balancer may lead each connection to another peer,
    /// so the address is dialled again unless an answer may still be on its way.
    void explore(InetSocketAddress address, byte[] frame) {
        Link link = link(address);
        Connection before = link.open;
        if (before != null && isWorthRedialling(link, before)) {
            link.remove(before);
            if (!before.hasHello()) {
                listener.failed(address, DialFailure.SILENCE);
                before.retire();
            }
        }
        if (link.opening != null && link.opening.hasBeenSecuringFor(SLOW_HANDSHAKE_NANOS)) {
            listener.failed(address, DialFailure.SILENCE);
        }
        if (link.open == null) {
            dial(address, null);
        }
        link.connection().ifPresentOrElse(it -> it.send(frame), () -> backlog.drop(frame));
    }

    /// Whether to dial an address again although a connection to it is open. A seed that may only
    /// be slow gets time to answer, since more handshakes would slow it further.
    private boolean isWorthRedialling(Link link, Connection open) {
        if (!open.hasBeenOpenFor(answerTimeout.nanos())) {
            return false;
        }
        if (!open.hasHello() || open.isUnacknowledged()) {
            return true;
        }
        boolean leadsHere = open.other().orElseThrow().peer().equals(hello.peer());
        return !link.hasOwner
                && (leadsHere
                        || open.hasReceived()
                        || open.hasBeenOpenFor(AnswerTimeout.MAX_NANOS));
    }

    /// The peer that listens at an address has sent something.
    void heardFrom(InetSocketAddress address) {
        Link link = links.getIfPresent(address);
        if (link != null) {
            link.backoff.shorten();
            link.hasOwner = true;
        }
    }

    /// Accepts an incoming connection. TLS is set up only when the first bytes arrive, so a silent
    /// client costs no handshake state.
    void accept(Channel channel) {
        channels.add(channel);
        channel.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext context, Object first) {
                                pendingHellos.receivedOn(channel);
                                channel.pipeline().remove(this);
                                new Connection(hello, null, backlog, nanoTime, Connections.this)
                                        .connected(
                                                channel,
                                                tls,
                                                answerTimeout,
                                                unacknowledged,
                                                listener);
                                channel.pipeline().fireChannelRead(first);
                            }

                            @Override
                            public void exceptionCaught(
                                    ChannelHandlerContext context, Throwable reset) {
                                var _ = context.close(); // health checks end with a reset
                            }
                        });
        pendingHellos.add(channel, ((InetSocketAddress) channel.remoteAddress()).getAddress());
    }

    /// Switches to another key, and closes connections with keys that it does not trust.
    void use(Tls fresh) {
        tls = Optional.of(fresh);
        var _ = channels.close(channel -> !fresh.trusts(channel));
    }

    /// Closes all connections without a goodbye, so that the other peers check on this one at once.
    void close() {
        closed = true;
        var _ = channels.close();
    }

    List<InetAddress> firstCalledAt() {
        return List.copyOf(firstCalledAt);
    }

    private Link link(InetSocketAddress address) {
        return links.get(address, _ -> new Link());
    }

    private boolean isOutdated(Connection connection) {
        return tls.isPresent() && !connection.presents(tls.get().key());
    }

    /// Dials, unless a dial is under way, the address is backing off, or the budget is spent.
    private void dial(InetSocketAddress address, @Nullable Destination addressee) {
        Link link = link(address);
        long now = nanoTime.getAsLong();
        if (closed || link.opening != null || !link.backoff.isOver(now)) {
            return;
        }
        long handshakes = dialling.stream().filter(it -> it.step() == DialFailure.Step.TLS).count();
        if (!budget.tryAcquire((int) handshakes, now)) {
            counters.deferredDials.increment();
            return;
        }
        counters.dials.increment();
        Connection connection = new Connection(hello, address, backlog, nanoTime, this);
        connection.addressee = addressee;
        link.opening = connection;
        link.hasOwner = false;
        dialling.add(connection);
        ChannelFuture attempt =
                connector.clone().handler(new ChannelInboundHandlerAdapter()).connect(address);
        if (attempt.cause() != null) { // no socket, and so no event loop to call a listener
            connection.end(attempt.cause());
            return;
        }
        channels.add(attempt.channel());
        var _ =
                attempt.addListener(_ -> {
                    if (attempt.isSuccess()) {
                        connection.connected(
                                attempt.channel(), tls, answerTimeout, unacknowledged, listener);
                    } else {
                        connection.end(attempt.cause());
                    }
                });
    }

    @Override
    public boolean opened(Connection connection) {
        if (tls.isPresent() && !tls.get().trusts(connection.channel())) {
            return false; // the key changed during the handshake
        }
        if (connection.dialled != null) {
            Link link = link(connection.dialled);
            if (link.open != null && !link.open.hasHello()) {
                link.open.retire();
            }
            link.remove(connection);
            link.open = connection;
            link.failure = Link.Failure.NONE;
            dialling.remove(connection);
        }
        return true;
    }

    @Override
    public void helloReceived(Connection connection) {
        pendingHellos.remove(connection.channel());
        twoWay.receivedOn(connection);
        if (connection.channel().remoteAddress() instanceof InetSocketAddress remote) {
            listener.keyAccepted(remote.getAddress());
        }
        if (connection.dialled != null) {
            listener.answered(connection.dialled);
        } else if (connection.other().filter(it -> !it.peer().equals(hello.peer())).isPresent()
                && connection.channel().localAddress() instanceof InetSocketAddress local
                && firstCalledAt.stream().noneMatch(local.getAddress().getClass()::isInstance)) {
            firstCalledAt.add(local.getAddress());
        }
        for (Connection sibling : twoWay.siblings(connection)) {
            if (isOutdated(sibling)) {
                sibling.retire();
            } else if (isRedundant(connection, sibling)) {
                connection.retire();
            }
        }
    }

    /// Whether a new connection, such as to a load balancer, has reached a peer that is already
    /// connected under a different address.
    private static boolean isRedundant(Connection explored, Connection known) {
        return explored.dialled != null
                && known.addressee != null
                && !known.addressee.listens().equals(explored.dialled);
    }

    @Override
    public void received(Connection connection, byte[] frame) {
        twoWay.receivedOn(connection);
        listener.received(frame);
    }

    @Override
    public void retired(Connection connection) {
        twoWay.remove(connection);
        if (connection.dialled != null) {
            link(connection.dialled).remove(connection);
            dialling.remove(connection);
        }
    }

    @Override
    public void lost(Connection connection, Throwable cause) {
        retired(connection);
        if (closed) {
            return;
        }
        boolean worked = connection.hasBeenOpenFor(Backoff.FIRST_NANOS);
        boolean isSlow = cause instanceof SslHandshakeTimeoutException;
        if (connection.dialled != null) {
            Link link = link(connection.dialled);
            link.backoff.failed(random, nanoTime.getAsLong());
            if (connection.other().isEmpty()) {
                link.failure = isSlow ? Link.Failure.SLOW : Link.Failure.UNREACHABLE;
                listener.failed(connection.dialled, DialFailure.of(connection.step(), cause));
            }
        }
        Destination peer = connection.addressee;
        if (peer != null && !isSlow && twoWay.to(peer).isEmpty()) {
            listener.unreachable(peer.peer());
        }
        if (connection.step() != DialFailure.Step.CONNECT && reject(connection, cause)) {
            return;
        }
        if (peer == null) {
            connection.other().ifPresent(other -> listener.disconnected(other.peer()));
        } else if (twoWay.to(peer).isPresent()) {
            twoWay.to(peer).get().addressee = peer; // report when the remaining connection closes
        } else if (cause instanceof ConnectException
                && !(cause instanceof ConnectTimeoutException)) {
            listener.connectionRefused(peer);
        } else {
            listener.disconnected(peer.peer());
            if (worked && connection.hasSent()) {
                reopen(peer);
            }
        }
    }

    /// Reports a connection that ended with a protocol or TLS violation. Returns whether that was
    /// the cause.
    private boolean reject(Connection connection, Throwable cause) {
        boolean violation =
                cause instanceof DecoderException
                        || (cause instanceof SSLException
                                && !(cause instanceof SslHandshakeTimeoutException));
        if (violation && connection.channel().remoteAddress() instanceof InetSocketAddress remote) {
            LOG.log(Level.DEBUG, "gossip: closed the connection with {0}: {1}", remote, cause);
            warnings.failed(remote.getAddress(), cause);
            if (PeerWarnings.isOtherKey(cause)) {
                listener.otherKey(remote.getAddress());
            }
            if (connection.dialled == null && connection.other().isEmpty()) {
                pendingHellos.misbehaved(remote.getAddress());
            }
            listener.rejected();
        } else if (!violation && !(cause instanceof IOException)) {
            LOG.log(Level.ERROR, "gossip: cannot handle a frame", cause);
        }
        return violation;
    }

    /// Redials a peer after a working connection has ended, since a refusal shows quickly that its
    /// process is gone. There is a second attempt, because an exiting process may close its port a
    /// moment after its connections.
    private void reopen(Destination peer) {
        Runnable attempt =
                () -> {
                    if (link(peer.listens()).connection().isEmpty() && twoWay.to(peer).isEmpty()) {
                        link(peer.listens()).backoff.reset();
                        dial(peer.listens(), peer);
                    }
                };
        attempt.run();
        var _ = connector.config().group().schedule(attempt, REOPEN_MILLIS, TimeUnit.MILLISECONDS);
    }
}
