package io.epmesh.api.config;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.system.SocketHolders;
import io.epmesh.base.system.SocketHolders.Holder;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Checks whether a peer could open its ports. It binds each for a moment without listening, so no
/// client can connect and no starting program is hindered.
public final class ListenCheck {
    private static final Duration EPMD_TIMEOUT = Duration.ofSeconds(5);

    private static final String UNKNOWN_HOLDER = "another program";
    private static final Pattern IN_USE =
            Pattern.compile("port (\\d{1,5}) is in use by " + UNKNOWN_HOLDER);

    /// Lower ports may need a capability.
    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    private final Configuration next;

    /// The ports of the running peer, which a restart frees.
    private final List<Port> own;

    /// A port that a peer opens.
    ///
    /// @param addressKey the setting that gives the address
    public record Port(
            ConfigurationKey key,
            ConfigurationKey addressKey,
            InetSocketAddress at,
            boolean isUdp) {
        /// A TCP port.
        public Port(ConfigurationKey key, ConfigurationKey addressKey, InetSocketAddress at) {
            this(key, addressKey, at, false);
        }

        /// A TCP port whose setting includes the address.
        public Port(ConfigurationKey key, InetSocketAddress at) {
            this(key, key, at);
        }

        boolean overlaps(InetAddress address, int port) {
            return port == at.getPort()
                    && (address.isAnyLocalAddress()
                            || at.getAddress().isAnyLocalAddress()
                            || address.equals(at.getAddress()));
        }
    }

    private ListenCheck(Configuration next, List<Port> own) {
        this.next = next;
        this.own = own;
    }

    /// Finds the addresses and ports of `next` that cannot be opened.
    ///
    /// @param ofStack the port that a JGroups stack has chosen
    public static List<Obstacle> obstacles(
            Configuration next, Optional<Port> ofStack, CheckRequest request)
            throws InterruptedException {
        ListenCheck check = new ListenCheck(next, request.ownPorts());
        Set<Obstacle> found = new LinkedHashSet<>();
        List<Port> ports = ports(next);
        ofStack.ifPresent(ports::add);
        // The peer runs without DNS if the default port is in use.
        ports.removeIf(it -> it.key() == ConfigurationKey.DNS && next.isDefault(it.key()));
        for (int i = 0; i < ports.size(); i++) {
            duplicate(ports.get(i), ports.subList(0, i)).ifPresent(found::add);
            if (!request.hasSocket() || ports.get(i).key() != ConfigurationKey.EPMD_PORT) {
                check.obstacle(ports.get(i)).ifPresent(found::add);
            }
        }
        return List.copyOf(found);
    }

    /// Names the program that holds a port, for an obstacle from a user who could not see it.
    public static Obstacle withHolder(Obstacle obstacle) {
        Matcher inUse = IN_USE.matcher(obstacle.text());
        List<Holder> holders =
                inUse.lookingAt()
                        ? SocketHolders.listeningAt(Integer.parseInt(inUse.group(1)))
                        : List.of();
        return holders.size() == 1
                ? new Obstacle(
                        obstacle.kind(),
                        obstacle.subject(),
                        obstacle.text().replace(UNKNOWN_HOLDER, holders.getFirst().toString()))
                : obstacle;
    }

    /// {@return the system's reason why an address cannot be bound for a key}
    public static Optional<String> failure(ConfigurationKey key, InetSocketAddress address) {
        return failure(new Port(key, address), address);
    }

    private static Optional<String> failure(Port port, InetSocketAddress address) {
        try (SocketChannel tcp = SocketChannel.open();
                DatagramChannel udp = DatagramChannel.open()) {
            if (!port.isUdp()) {
                tcp.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address);
            }
            if (port.isUdp() || port.key() == ConfigurationKey.DNS) {
                udp.bind(address);
            }
            return Optional.empty();
        } catch (UnsupportedAddressTypeException _) {
            return Optional.of("this host has no IPv6");
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// {@return the ports of a peer, except the one that a JGroups stack chooses}
    public static List<Port> ports(Configuration peer) {
        List<Port> ports = new ArrayList<>();
        List<InetAddress> epmd = new ArrayList<>(peer.epmd().addresses());
        epmd.add(epmd.isEmpty() ? Addresses.ANY_V4 : OwnAddresses.loopback());
        for (InetAddress address : epmd) {
            var at = new InetSocketAddress(address, peer.epmd().port());
            ports.add(new Port(ConfigurationKey.EPMD_PORT, ConfigurationKey.EPMD_ADDRESS, at));
        }
        InetAddress gossip = peer.gossip().address();
        if (peer.gossip().stack().isEmpty()) {
            var at = new InetSocketAddress(gossip, peer.gossip().port());
            ports.add(new Port(ConfigurationKey.GOSSIP_PORT, ConfigurationKey.GOSSIP_ADDRESS, at));
        }
        if (peer.relay().isOn()) {
            var at = new InetSocketAddress(gossip, peer.relay().port());
            ports.add(new Port(ConfigurationKey.RELAY_PORT, ConfigurationKey.GOSSIP_ADDRESS, at));
        }
        peer.http().ifPresent(it -> ports.add(new Port(ConfigurationKey.HTTP, it)));
        peer.metrics().ifPresent(it -> ports.add(new Port(ConfigurationKey.METRICS, it)));
        peer.dns().ifPresent(it -> ports.add(new Port(ConfigurationKey.DNS, it)));
        return ports;
    }

    private static Optional<Obstacle> duplicate(Port port, List<Port> earlier) {
        int number = port.at().getPort();
        return earlier.stream()
                .filter(it -> number != 0 && it.key() != port.key())
                .filter(it -> !port.isUdp() || it.key() == ConfigurationKey.DNS)
                .filter(it -> it.overlaps(port.at().getAddress(), number))
                .findFirst()
                .map(it ->
                        new Obstacle(
                                port.key(),
                                "port %d is also that of %s (expected: different ports)"
                                        .formatted(number, it.key().key())));
    }

    private Optional<Obstacle> obstacle(Port port) throws InterruptedException {
        InetAddress address = port.at().getAddress();
        if (failure(port, new InetSocketAddress(address, 0)).isPresent()) {
            String text = "%s is not an address of this host".formatted(Addresses.text(address));
            return Optional.of(new Obstacle(port.addressKey(), text));
        }
        int number = port.at().getPort();
        List<Listener> listeners = listeners(port);
        boolean isOwn = isOwn(port, listeners);
        if (isOwn && number >= FIRST_UNPRIVILEGED_PORT) {
            return Optional.empty();
        }
        Optional<String> failure = failure(port, port.at());
        // The system tests the permission before it looks whether the port is in use.
        if (failure.filter(it -> it.contains("Permission denied")).isPresent()) {
            String text =
                    ("this user may not listen on %s (expected: a port from %d, or the capability"
                                    + " CAP_NET_BIND_SERVICE)")
                            .formatted(Addresses.text(port.at()), FIRST_UNPRIVILEGED_PORT);
            return Optional.of(Obstacle.of(Obstacle.Kind.DENIED, port.key(), text));
        }
        if (failure.isEmpty() || isOwn) {
            return Optional.empty();
        }
        List<Holder> holders =
                SocketHolders.of(
                        listeners.stream().map(Listener::inode).collect(Collectors.toSet()));
        String text =
                listeners.isEmpty()
                        ? "cannot listen on %s: %s"
                                .formatted(Addresses.text(port.at()), failure.get())
                        : "port %d is in use by %s"
                                .formatted(
                                        number,
                                        holders.isEmpty() ? UNKNOWN_HOLDER : holders.getFirst());
        return (port.key() == ConfigurationKey.EPMD_PORT
                        ? atEpmdPort(text, holders)
                        : Optional.of(text + " (expected: a free port)"))
                .map(it -> new Obstacle(port.key(), it));
    }

    /// Whether only the running peer is in the way. If it has the port at another address, a second
    /// program may have it at the new one.
    private boolean isOwn(Port port, List<Listener> listeners) {
        int number = port.at().getPort();
        return isOwn(port.at().getAddress(), number)
                && listeners.stream().allMatch(it -> isOwn(it.address(), number));
    }

    private boolean isOwn(InetAddress address, int port) {
        return own.stream().anyMatch(it -> it.overlaps(address, port));
    }

    /// The peer can get its EPMD port from systemd, or take it from an epmd.
    private Optional<String> atEpmdPort(String inUse, List<Holder> holders)
            throws InterruptedException {
        Optional<SocketUnits> units = SocketUnits.at(next.epmd().port());
        if (units.isPresent()) {
            return units.filter(it -> !it.isForPeer()).map(SocketUnits::explanation);
        }
        // A user cannot see the programs of other users.
        if (holders.isEmpty() ? !answersLikeEpmd() : !holders.stream().allMatch(Holder::isEpmd)) {
            return Optional.of(inUse + " (expected: a free port)");
        }
        return next.takeover() || new SavedPort(next).mayReclaim()
                ? Optional.empty()
                : Optional.of(inUse + ". To replace it and keep its nodes, set takeover = true");
    }

    private boolean answersLikeEpmd() {
        var address = new InetSocketAddress(OwnAddresses.loopback(), next.epmd().port());
        return new EpmdClient(address, EPMD_TIMEOUT).names() instanceof EpmdResult.Listed;
    }

    /// The listeners that keep a port from being bound.
    private static List<Listener> listeners(Port port) {
        int number = port.at().getPort();
        return ListeningSockets.read(Set.of(number)).stream()
                .flatMap(it -> it.at(number).stream())
                .filter(it -> !port.isUdp() && port.overlaps(it.address(), number))
                .toList();
    }
}
