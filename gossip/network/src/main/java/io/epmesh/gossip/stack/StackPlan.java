package io.epmesh.gossip.stack;

import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.stack.StackFile.Layer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.FD_SOCK;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.TUNNEL;
import org.jgroups.protocols.pbcast.GMS;

/// Adapts a JGroups stack file to this peer. The peer's settings supply the attributes that the
/// file leaves out, and anything that would admit clients without the mesh key is removed or
/// refused. A plan serves one channel, and does not change after that channel is created.
final class StackPlan {

    /// How a stack uses the hosts of the `join` setting: as peers for `TCPPING`, as GossipRouters
    /// for `TUNNEL`, or not at all.
    enum JoinRole {
        PEERS,
        ROUTERS,
        NONE
    }

    private final StackSettings stack;
    private final List<Layer> layers;
    private final Layer transport;
    private final List<JoinProblem> ignored = new ArrayList<>();

    /// The transport's attributes as the file has them.
    private final Map<String, String> written;

    private final InetAddress address;
    private final boolean hasTls;
    private final JoinRole joinRole;

    /// @param seeds the addresses of `join`
    StackPlan(
            StackSettings stack,
            NetworkSettings settings,
            NetworkSettings.Place place,
            List<InetSocketAddress> seeds)
            throws StackException {
        this.stack = stack;
        layers = StackFile.read(stack.name());
        transport = layers.getFirst();
        written = Map.copyOf(transport.attributes());
        address = place.address();
        hasTls = settings.key().isPresent() && takesSockets();
        if (!stack.insecure()) {
            secure(settings.key().isPresent());
        } else if (settings.key().isPresent() && !hasTls) {
            ignore(
                    "key-file",
                    "does not protect gossip over " + transport.name(),
                    "use TCP or TUNNEL to encrypt it");
        }
        bind(place);
        joinRole = join(settings.join().targets(), seeds);
        layers.forEach(this::checkHosts);
        // JGroups' diagnostics let any caller invoke methods, and the banner would go to stdout.
        transport.attributes().put("diag.enabled", "false");
        layers.stream()
                .filter(it -> it.is(GMS.class))
                .forEach(it -> it.attributes().put("print_local_addr", "false"));
    }

    /// Whether the transport gets all its connections from JGroups' socket factory.
    boolean takesSockets() {
        return (transport.is(TCP.class) || transport.is(TUNNEL.class))
                && AllowedProtocols.bypassingAttributes(transport).isEmpty();
    }

    boolean hasTls() {
        return hasTls;
    }

    boolean isTunnel() {
        return transport.is(TUNNEL.class);
    }

    /// Whether the stack connects directly to peers that its own discovery finds, using neither a
    /// tunnel nor the `join` setting.
    boolean dialsByItself() {
        return joinRole == JoinRole.NONE && !isTunnel();
    }

    JoinRole joinRole() {
        return joinRole;
    }

    List<Layer> layers() {
        return List.copyOf(layers);
    }

    List<String> protocols() {
        return layers.stream().map(Layer::name).toList();
    }

    List<JoinProblem> ignored() {
        return List.copyOf(ignored);
    }

    private void secure(boolean hasKey) throws StackException {
        if (!AllowedProtocols.contains(transport.type())) {
            throw new StackException(
                    "the mesh's key cannot protect gossip over " + transport.name(),
                    "set gossip-stack = tcp and name other peers in join, "
                            + AllowedProtocols.OR_INSECURE);
        }
        // The mesh key is required. SYM_ENCRYPT cannot replace it, since it does not check
        // integrity. Nor can AUTH, since gossip is also accepted from outside JGroups' view.
        if (!hasKey) {
            throw new StackException(
                    "gossip is neither encrypted nor authenticated without a key",
                    "set key-file, " + AllowedProtocols.OR_INSECURE);
        }
        for (Layer layer : List.copyOf(layers)) {
            // FD_SOCK and FD_SOCK2 are removed rather than refused: most stacks include one of
            // them, and the transport's own connections reveal the same failures.
            if (watchesSockets(layer)) {
                layers.remove(layer);
                ignore(
                        layer.name(),
                        "is left out, since its port would have no TLS",
                        "remove it from the file");
            }
        }
        AllowedProtocols.check(layers);
    }

    private static boolean watchesSockets(Layer layer) {
        return layer.is(FD_SOCK.class) || layer.is(FD_SOCK2.class);
    }

    private void bind(NetworkSettings.Place place) {
        fill("bind_addr", "gossip-address", place.address().getHostAddress());
        layers.stream()
                .filter(StackPlan::watchesSockets)
                .forEach(it ->
                        it.attributes()
                                .putIfAbsent("bind_addr", transport.attributes().get("bind_addr")));
        transport.attributes().putIfAbsent("port_range", "0"); // peers dial only the exact port
        if (isTunnel()) {
            return; // a tunnel has no listening port
        }
        fill("bind_port", "gossip-port", Integer.toString(place.port()));
        place.advertised()
                .ifPresent(it -> {
                    fill("external_addr", "gossip-advertise", it.getAddress().getHostAddress());
                    if (it.getPort() != 0) {
                        fill("external_port", "gossip-advertise", Integer.toString(it.getPort()));
                    }
                });
    }

    private void fill(String attribute, String setting, String value) {
        String own = transport.attributes().putIfAbsent(attribute, value);
        if (own != null && !own.equals(value) && stack.given().contains(setting)) {
            ignore(
                    setting,
                    "is ignored by the stack, which has %s=\"%s\"".formatted(attribute, own),
                    "remove one of them");
        }
    }

    /// The error for a port that cannot be bound. Its advice names where the port and the address
    /// came from: a stack attribute, or a setting of the peer.
    StackException cannotBind(Exception cause) {
        return new StackException(
                "%s cannot open a port (%s)".formatted(stack.name(), cause.getMessage()),
                "stop the program that has it, or correct %s or %s"
                        .formatted(
                                origin("bind_port", "gossip-port"),
                                origin("bind_addr", "gossip-address")));
    }

    StackException lacksAddress(Exception cause) {
        boolean isChosen =
                written.containsKey("bind_addr") || stack.given().contains("gossip-address");
        return new StackException(
                "%s finds no address to bind (%s)"
                        .formatted(stack.name(), StackException.messages(cause)),
                isChosen
                        ? "correct or remove " + origin("bind_addr", "gossip-address")
                        : "connect the interface that has this address, or set gossip-address");
    }

    private String origin(String attribute, String setting) {
        return written.containsKey(attribute)
                ? "%s=\"%s\" in the stack".formatted(attribute, written.get(attribute))
                : setting;
    }

    private JoinRole join(List<JoinTarget> targets, List<InetSocketAddress> seeds)
            throws StackException {
        JoinRole role = JoinRole.NONE;
        if (isTunnel() && !transport.attributes().containsKey("gossip_router_hosts")) {
            if (seeds.isEmpty()) {
                throw new StackException(
                        "TUNNEL has no router",
                        "set join to the HOST:PORT of a GossipRouter, with a name that resolves");
            }
            transport
                    .attributes()
                    .put(
                            "gossip_router_hosts",
                            seeds.stream()
                                    .map(it ->
                                            "%s[%d]"
                                                    .formatted(
                                                            it.getAddress().getHostAddress(),
                                                            it.getPort()))
                                    .collect(Collectors.joining(",")));
            role = JoinRole.ROUTERS;
        } else if (layers.stream().anyMatch(StackPlan::lacksHosts)) {
            role = JoinRole.PEERS;
        }
        for (JoinTarget target : targets) {
            if (role == JoinRole.NONE) {
                ignore(
                        "join " + target.label(),
                        "is ignored, since the stack finds its peers by itself",
                        "remove it, or leave initial_hosts or gossip_router_hosts out of the file");
            } else if (!(target instanceof JoinTarget.Peer
                    || target instanceof JoinTarget.DnsName)) {
                ignore(
                        "join " + target.label(),
                        "is ignored, since the stack takes only hosts and dns:",
                        "name hosts, or use a file with JGroups' protocol for that source");
            }
        }
        return role;
    }

    /// Warns if a host list names only `localhost`, as the stack files in JGroups' jar do unless a
    /// system property is set.
    private void checkHosts(Layer layer) {
        for (String attribute : List.of("initial_hosts", "gossip_router_hosts")) {
            String hosts = layer.attributes().getOrDefault(attribute, "");
            if (hosts.matches("(localhost[^,.]*,? *)+") && !address.isLoopbackAddress()) {
                ignore(
                        "%s=\"%s\"".formatted(attribute, hosts),
                        "names no other host",
                        "name the hosts there, or remove it and name them in join");
            }
        }
    }

    private static boolean lacksHosts(Layer layer) {
        return layer.is(TCPPING.class)
                && !layer.attributes().containsKey("initial_hosts")
                && !layer.attributes().containsKey("initial_hosts_file");
    }

    private void ignore(String subject, String text, String advice) {
        ignored.add(new JoinProblem(StackException.SETTING, subject + " " + text, advice));
    }

    /// Replaces the discovery protocol whose source is unavailable with a `type` that needs no
    /// source. The replacement gets the same protocol id, so it still exchanges discovery messages
    /// with the other peers.
    void standInFor(SourceException absent, Class<? extends Discovery> type) {
        var standIn =
                new ProtocolConfiguration(
                        type.getSimpleName(), new HashMap<>(Map.of("id", "" + absent.id())));
        layers.replaceAll(it -> it.type() == absent.type() ? new Layer(type, standIn) : it);
    }
}
