package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;
import static io.epmesh.simulator.VirtualTime.SECOND;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.replica.Replica;
import io.epmesh.gossip.transport.Backoff;
import io.epmesh.gossip.transport.DialBudget;
import io.epmesh.gossip.transport.TcpState;
import io.epmesh.simulator.SharedProcessor.Work;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A model of the gossip port, with the production [DialBudget], [Backoff] and [TcpState]. A dial
/// takes one round trip for TCP, which only needs the other host's kernel, and one for TLS, which
/// needs processor time of both peers. A connection serves both ways until it is idle, stays
/// unacknowledged, or one of its peers ends. A frozen peer reads nothing, so its window closes.
final class SimulatedConnections {
    private static final long CONNECT_TIMEOUT = 2_500 * MILLI;
    private static final long HANDSHAKE_TIMEOUT = 30 * SECOND;
    private static final long RETRANSMISSION = 400 * MILLI;
    private static final long USER_TIMEOUT = 3 * SECOND;
    private static final long IDLE = 30 * SECOND;

    private static final long FIRST_PROBE = 200 * MILLI;

    private static final int MAX_WAITING = 64;
    private static final int WINDOW_BYTES = 64 << 10;

    private final SimulatedMesh mesh;
    private final SplittableRandom random;
    private final Map<SimulatedPeer, Port> ports = new HashMap<>();
    private long dials;

    /// The gossip port of one incarnation of a peer.
    private final class Port {
        final SimulatedPeer peer;
        final DialBudget budget = new DialBudget(random.split(), mesh.now());
        final Map<SimulatedPeer, Link> links = new HashMap<>();
        final long run;
        int handshakes;
        boolean isWarm;

        Port(SimulatedPeer peer) {
            this.peer = peer;
            this.run = peer.run();
        }

        boolean isRunning() {
            return peer.run() == run;
        }

        Link link(SimulatedPeer to) {
            return links.computeIfAbsent(to, _ -> new Link(this, to));
        }
    }

    /// The connections and the dial state from one port to one host.
    private final class Link {
        final Port from;
        final SimulatedPeer to;
        final Backoff backoff = new Backoff();
        @Nullable Connection open;
        @Nullable Connection dialled;
        @Nullable Dial dial;
        Optional<PeerId> addressee = Optional.empty();
        Optional<Long> unacknowledgedSince = Optional.empty();
        Failure failure = Failure.NONE;

        /// The bytes that the other peer has left unread since it froze, and when they filled its
        /// window.
        long unread;

        long windowClosedAt;

        Link(Port from, SimulatedPeer to) {
            this.from = from;
            this.to = to;
        }

        long roundTrip() {
            return 2 * Math.max(from.peer.distance, to.distance) + MILLI / 2;
        }

        /// Whether the other host's kernel gets packets and can answer them.
        boolean isAcknowledged() {
            return to.isRunning()
                    && !to.isUnplugged
                    && mesh.network.carries(from.peer.number, to.number)
                    && mesh.network.carries(to.number, from.peer.number);
        }

        void report(BiConsumer<Replica, PeerId> event) {
            addressee.ifPresent(id ->
                    mesh.time.after(
                            0,
                            () -> {
                                if (from.isRunning()) {
                                    mesh.step(from.peer, replica -> event.accept(replica, id));
                                }
                            }));
        }

        void reportLoss() {
            report(Replica::unreachable);
            report((replica, id) -> replica.disconnected(id, from.peer.gossipClock(mesh.now())));
        }
    }

    /// How the last dial has ended.
    private enum Failure {
        NONE,
        UNREACHABLE,
        SLOW
    }

    private final class Connection {
        final Port caller;
        final Port called;
        long usedAt = mesh.now();
        boolean isClosed;

        Connection(Port caller, Port called) {
            this.caller = caller;
            this.called = called;
        }

        /// Whether the sender still considers the connection open. A host that loses power closes
        /// nothing, so the connection is reset only once its peer has restarted.
        boolean isUsable(SimulatedPeer to) {
            boolean isReset = to.isRunning() && !(caller.isRunning() && called.isRunning());
            return !isClosed && !isReset && mesh.now() - usedAt < IDLE;
        }
    }

    private final class Dial {
        final long startedAt = mesh.now();
        final List<Runnable> waiting = new ArrayList<>();
        boolean isConnected;
    }

    SimulatedConnections(SimulatedMesh mesh, SplittableRandom random) {
        this.mesh = mesh;
        this.random = random;
    }

    /// The number of connection attempts by all peers since the start.
    long dials() {
        return dials;
    }

    private Port port(SimulatedPeer peer) {
        return ports.compute(peer, (_, it) -> it != null && it.isRunning() ? it : new Port(peer));
    }

    /// Calls `transmit` when there is a connection for a message to a peer, which may be never.
    void send(
            SimulatedPeer from, SimulatedPeer to, PeerId addressee, int bytes, Runnable transmit) {
        Link link = port(from).link(to);
        link.addressee = Optional.of(addressee);
        Connection open = link.open;
        if (open != null && open.isUsable(to)) {
            write(link, open, transmit);
            fillWindow(link, open, bytes);
            if (!to.id().equals(addressee)) {
                link.report(Replica::unreachable);
            }
            return;
        }
        enqueue(link, transmit);
        Dial dial = link.dial;
        boolean isUnanswered =
                dial != null && !dial.isConnected && mesh.now() - dial.startedAt > RETRANSMISSION;
        if (isUnanswered || (dial == null && link.failure == Failure.UNREACHABLE)) {
            link.report(Replica::unreachable);
        } else if (link.failure != Failure.SLOW) {
            link.report(Replica::connecting);
        }
    }

    /// Like [#send], but to whichever peer is at a host's address. Only an outgoing connection
    /// shows who listens there, so incoming connections are not used.
    void explore(SimulatedPeer from, SimulatedPeer to, Runnable transmit) {
        Link link = port(from).link(to);
        Connection open = link.dialled;
        if (open != null && open.isUsable(to)) {
            write(link, open, transmit);
        } else {
            enqueue(link, transmit);
        }
    }

    void received(SimulatedPeer peer, SimulatedPeer sender) {
        Link link = port(peer).link(sender);
        link.backoff.shorten();
        link.unread = 0;
    }

    void closeAll(SimulatedPeer host) {
        for (Link link : port(host).links.values()) {
            Stream.of(link.open, link.dialled)
                    .filter(Objects::nonNull)
                    .forEach(it -> it.isClosed = true);
        }
    }

    private void write(Link link, Connection connection, Runnable transmit) {
        long now = mesh.now();
        connection.usedAt = now;
        transmit.run();
        if (link.isAcknowledged()) {
            link.unacknowledgedSince = Optional.empty();
            if (mesh.network.loss > 0 && random.nextDouble() < mesh.network.loss) {
                link.report(Replica::unreachable);
            }
            return;
        }
        long since = link.unacknowledgedSince.orElse(now);
        link.unacknowledgedSince = Optional.of(since);
        if (now - since > USER_TIMEOUT + 4 * link.roundTrip()) {
            connection.isClosed = true;
            link.unacknowledgedSince = Optional.empty();
            link.reportLoss();
        } else if (now - since > RETRANSMISSION + link.roundTrip()) {
            link.report(Replica::unreachable);
        }
    }

    /// Models how a frozen peer's receive window fills up. Linux probes a closed window at
    /// intervals that double. The second probe follows the first too soon to be answered.
    private void fillWindow(Link link, Connection connection, int bytes) {
        if (link.unread < WINDOW_BYTES) {
            link.windowClosedAt = mesh.now();
        }
        link.unread = link.to.isFrozen() ? link.unread + bytes : 0;
        if (link.unread < WINDOW_BYTES || !link.isAcknowledged()) {
            return;
        }
        long closedFor = mesh.now() - link.windowClosedAt;
        int probesSent = (int) (Math.log1p((double) closedFor / FIRST_PROBE) / Math.log(2));
        TcpState tcp = new TcpState(0, probesSent == 2 ? 1 : 0, probesSent);
        if (closedFor > USER_TIMEOUT && !tcp.isWindowClosed()) {
            connection.isClosed = true;
            link.reportLoss();
        } else if (tcp.isUnacknowledged()) {
            link.report(Replica::unreachable);
        }
    }

    private void enqueue(Link link, Runnable transmit) {
        if (link.dial == null
                && link.backoff.isOver(mesh.now())
                && link.from.budget.tryAcquire(link.from.handshakes, mesh.now())) {
            dial(link);
        }
        if (link.dial != null && link.dial.waiting.size() < MAX_WAITING) {
            link.dial.waiting.add(transmit);
        }
    }

    /// Starts a connection attempt. As in TCP, the SYN is sent again after a second.
    private void dial(Link link) {
        dials++;
        Dial dial = new Dial();
        link.dial = dial;
        mesh.time.after(link.roundTrip(), () -> connect(link, dial));
        mesh.time.after(SECOND + link.roundTrip(), () -> connect(link, dial));
        mesh.time.after(
                CONNECT_TIMEOUT,
                () -> {
                    if (!dial.isConnected) {
                        fail(link, dial, Failure.UNREACHABLE);
                    }
                });
    }

    private void connect(Link link, Dial dial) {
        if (link.dial != dial || dial.isConnected || !link.isAcknowledged() || link.to.onlyDials) {
            return;
        }
        Port caller = link.from;
        Port called = port(link.to);
        dial.isConnected = true;
        caller.handshakes++;
        mesh.time.after(
                HANDSHAKE_TIMEOUT,
                () -> {
                    if (link.dial == dial) {
                        caller.handshakes--;
                        fail(link, dial, Failure.SLOW);
                    }
                });
        Runnable finish =
                () -> {
                    if (link.dial == dial) {
                        caller.handshakes--;
                        open(link, dial, new Connection(caller, called));
                    }
                };
        compute(called, () -> mesh.time.after(link.roundTrip(), () -> compute(caller, finish)));
    }

    /// One side's part of a handshake. It is done even if the other side has given up.
    private void compute(Port port, Runnable done) {
        Work work = port.isWarm ? Work.HANDSHAKE : Work.FIRST_HANDSHAKE;
        port.isWarm = true;
        if (port.isRunning()) {
            mesh.work(port.peer, work, done);
        }
    }

    private void open(Link link, Dial dial, Connection connection) {
        link.dial = null;
        link.failure = Failure.NONE;
        link.open = connection;
        link.unread = 0;
        link.dialled = connection;
        connection.called.link(link.from.peer).open = connection;
        dial.waiting.forEach(transmit -> write(link, connection, transmit));
    }

    private void fail(Link link, Dial dial, Failure failure) {
        if (link.dial != dial) {
            return;
        }
        link.dial = null;
        link.failure = failure;
        link.backoff.failed(random, mesh.now());
        if (link.open != null && link.open.isUsable(link.to)) {
            return;
        }
        if (failure == Failure.UNREACHABLE) {
            link.report(Replica::unreachable);
        }
        link.report(
                (replica, id) -> replica.disconnected(id, link.from.peer.gossipClock(mesh.now())));
    }
}
