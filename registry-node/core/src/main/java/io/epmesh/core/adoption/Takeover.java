package io.epmesh.core.adoption;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.SocketUnits;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.base.system.SocketHolders;
import io.epmesh.base.system.SocketHolders.Holder;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.local.SelfDescription;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.PortInfo;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Replaces another epmd on this host: reads its names while it still runs, then ends it. If the
/// system allows it, this process serves that epmd's sockets before it ends, so no client is
/// refused. For the thread that starts the peer; blocks.
public final class Takeover {
    private static final Set<InetAddress> ALL = Set.of(Addresses.ANY_V4, Addresses.ANY_V6);
    private static final Set<InetAddress> LOOPBACKS =
            Set.of(Addresses.LOOPBACK_V4, Addresses.LOOPBACK_V6);
    private static final Path IPV6 = Path.of("/proc/net/if_inet6");

    /// Long enough for an epmd that answers late because its host is busy.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final long POLL_MILLIS = 5;

    private final int port;
    private final Deadlines deadlines;
    private final Duration timeout;
    private final EpmdClient epmd;
    private final ListeningSockets.Source sockets;
    private final DistributionHandshake handshake;
    private final Predicate<PortInfo> mayProbe;
    private Optional<CopiedSockets> copied = Optional.empty();

    /// Prepares a takeover.
    ///
    /// @param port where the other epmd listens, 1..65535
    /// @param sockets the current listening sockets; empty if the system does not list them
    /// @param mayProbe whether this process may connect to a node
    Takeover(
            int port,
            ListeningSockets.Source sockets,
            DistributionHandshake handshake,
            Predicate<PortInfo> mayProbe,
            Deadlines deadlines) {
        this.port = port;
        this.deadlines = deadlines;
        this.timeout = deadlines.of("takeover", TIMEOUT);
        this.epmd = new EpmdClient(new InetSocketAddress(Addresses.LOOPBACK_V4, port), timeout);
        this.sockets = sockets;
        this.handshake = handshake;
        this.mayProbe = mayProbe;
    }

    /// Prepares the takeover of the configured port, which must not be 0.
    public static Takeover of(
            Configuration.Epmd epmd, DistributionHandshake handshake, Deadlines deadlines) {
        return new Takeover(
                epmd.port(), ListeningSockets::read, handshake, epmd::mayProbe, deadlines);
    }

    /// What listens on the port.
    public sealed interface Found {
        /// Nothing listens, so there is nothing to take over.
        record Nothing() implements Found {}

        /// An epmd, with its registrations.
        ///
        /// @param nodes oldest first. Where available, each has the socket inode or handshake
        ///   result by which the peer can recognise the node later
        record Epmd(List<SavedNode> nodes) implements Found {}

        /// A program that must not be stopped: another peer, or anything that is not an epmd.
        ///
        /// @param reason a clause for the error message
        record Foreign(String reason) implements Found {}
    }

    /// Identifies the program on the port, and reads its registrations if it is an epmd.
    public Found inspect() {
        if (SocketHolders.isHeldByThisProcess(listening())) {
            return new Found.Nothing(); // this process inherited the socket
        }
        return switch (epmd.names()) {
            case EpmdResult.Listed(int _, List<NamedPort> names) ->
                    PortHolder.answersAsPeer(Addresses.LOOPBACK_V4, port, timeout)
                            ? new Found.Foreign("another epmesh peer is using the port")
                            : new Found.Epmd(registrations(names));
            case EpmdResult.Ignored() ->
                    new Found.Foreign("the program using the port is not an epmd");
            case EpmdResult.Unavailable(String reason) ->
                    listeners().isEmpty()
                            ? new Found.Nothing()
                            : new Found.Foreign(
                                    "the program using the port is not an epmd: " + reason);
        };
    }

    private List<SavedNode> registrations(List<NamedPort> names) {
        Optional<ListeningSockets> now =
                sockets.read(names.stream().map(NamedPort::port).collect(Collectors.toSet()));
        Instant since = Instant.now();
        List<SavedNode> nodes = new ArrayList<>();
        for (NamedPort each : names.reversed()) {
            // Erlang's epmd does not answer for names of 255 characters.
            PortInfo info =
                    epmd.lookup(each.name()) instanceof EpmdResult.Found found
                            ? found.info()
                            : PortInfo.ofErlangNode(each.port());
            SavedNode node =
                    new SavedNode(
                            each.name(),
                            info,
                            0,
                            since,
                            Addresses.LOOPBACK_V4,
                            now.map(known -> known.soleInodeAt(info.port()))
                                    .orElse(OptionalLong.empty()),
                            Optional.empty(),
                            false);
            nodes.add(node.socket().isPresent() ? node : withHandshakeProof(node));
        }
        return nodes;
    }

    /// Adds the name and creation that the node reports in a handshake. They identify the node when
    /// no socket inode does, for example because several sockets listen on its port.
    private SavedNode withHandshakeProof(SavedNode node) {
        if (!mayProbe.test(node.info())) {
            return node;
        }
        HandshakeResult result =
                handshake
                        .ask(
                                new InetSocketAddress(node.source(), node.info().port()),
                                node.info().highestVersion())
                        .toCompletableFuture()
                        .join();
        String prefix = node.name().value() + "@";
        return result instanceof HandshakeResult.Identified(var full, var creation, _)
                        && full.startsWith(prefix)
                        && creation.isPresent()
                ? node.withDescription(
                        new SelfDescription(
                                node.name().value(),
                                full.substring(prefix.length()),
                                creation.getAsLong()))
                : node;
    }

    /// Copies the other epmd's listening sockets, and suspends that epmd until [#end] or the exit
    /// of this process. This works only if the sockets are bound to exactly the addresses that this
    /// peer would bind, and no other process holds them.
    ///
    /// @param addresses where this peer is to listen; none means all
    /// @return descriptors of this process; none if the sockets cannot be shared
    /// @throws InterruptedException if the calling thread is interrupted; the epmd then resumes
    public List<Integer> shareSockets(List<InetAddress> addresses) throws InterruptedException {
        Set<Long> inodes = listening();
        List<Holder> holders = SocketHolders.of(inodes);
        if (holders.size() != 1 || !holders.getFirst().isEpmd()) {
            return List.of();
        }
        Set<InetAddress> bound =
                listeners().stream().map(Listener::address).collect(Collectors.toSet());
        if (bound.equals(wanted(addresses))) {
            copied = CopiedSockets.of(holders.getFirst(), inodes, deadlines);
        }
        if (copied.isEmpty()) {
            return List.of();
        }
        copied.get().suspendHolder();
        return copied.get().descriptors();
    }

    /// The addresses that Erlang's epmd would bind for this setting.
    private static Set<InetAddress> wanted(List<InetAddress> addresses) {
        Set<InetAddress> wanted = new HashSet<>(addresses);
        wanted.addAll(addresses.isEmpty() ? ALL : LOOPBACKS);
        if (!Files.exists(IPV6)) {
            wanted.removeIf(Inet6Address.class::isInstance);
        }
        return wanted;
    }

    /// Ends the other epmd. If its sockets are shared, kills its process. Otherwise sends it KILL,
    /// which it obeys if it has no live nodes, or relaxed checks. If it refuses, signals its
    /// process.
    ///
    /// @return why it could not be ended, in one clause; empty once this peer can serve the port
    /// @throws InterruptedException if the calling thread is interrupted
    public Optional<String> end() throws InterruptedException {
        if (copied.isPresent()) {
            return copied.get().endHolder()
                    ? Optional.empty()
                    : Optional.of("not allowed to stop the epmd");
        }
        Optional<SocketUnits> units = SocketUnits.at(port);
        if (units.isPresent()) {
            return Optional.of("port %d is in use: %s".formatted(port, units.get().explanation()));
        }
        List<Holder> holders = SocketHolders.of(listening());
        for (Holder holder : holders) {
            if (!holder.isEpmd()) {
                return Optional.of(
                        ("%s holds the socket (expected: only epmd). If that is systemd, stop the"
                                        + " socket unit of epmd first")
                                .formatted(holder));
            }
        }
        if (epmd.kill() instanceof EpmdResult.Killed) {
            return awaitPortFree()
                    ? Optional.empty()
                    : Optional.of("the epmd was told to stop, but the port is still in use");
        }
        if (sockets.read(Set.of(port)).isEmpty()) {
            return Optional.of(
                    "the epmd has live nodes, and its process cannot be found without Linux's /proc."
                            + " Stop that epmd yourself, then run 'epmesh start'. Nodes of OTP 23.3"
                            + " or newer register again");
        }
        if (holders.isEmpty()) {
            return Optional.of(invisibleEpmd(System.getProperty("user.name", "")));
        }
        for (Holder holder : holders) {
            if (!signal(holder, ProcessHandle::destroy)) {
                return Optional.of(
                        "not allowed to stop %s. Run this as root or as the user of that epmd"
                                .formatted(holder));
            }
        }
        if (awaitPortFree()) {
            return Optional.empty();
        }
        for (Holder holder : holders) {
            boolean _ = signal(holder, ProcessHandle::destroyForcibly);
        }
        return awaitPortFree()
                ? Optional.empty()
                : Optional.of("%s was killed, but the port is still in use".formatted(holders));
    }

    /// Explains an epmd whose process this user cannot see. Containers that share a network do not
    /// see each other's processes, even as root.
    static String invisibleEpmd(String user) {
        return "the epmd has live nodes, and its process is not visible. If it runs in another"
                + " container or on this container's host, stop it there, and start those nodes"
                + " with -start_epmd false. Otherwise run this as "
                + (user.equals("root") ? "" : "root or as ")
                + "the user of that epmd";
    }

    /// Returns whether the process was signalled, or has already ended.
    private static boolean signal(Holder holder, Predicate<ProcessHandle> signal) {
        return ProcessHandle.of(holder.pid()).map(signal::test).orElse(true);
    }

    private Set<Long> listening() {
        return listeners().stream().map(Listener::inode).collect(Collectors.toSet());
    }

    private List<Listener> listeners() {
        return sockets.read(Set.of(port)).map(now -> now.at(port)).orElse(List.of());
    }

    private boolean isPortFree() {
        return sockets.read(Set.of(port))
                .map(now -> now.at(port).isEmpty())
                .orElseGet(() -> epmd.names() instanceof EpmdResult.Unavailable);
    }

    /// Waits until nothing listens on the port; false on timeout. Waiting for the process would not
    /// work, because it may remain as a zombie.
    private boolean awaitPortFree() throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            if (isPortFree()) {
                return true;
            }
            if (System.nanoTime() > end) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
