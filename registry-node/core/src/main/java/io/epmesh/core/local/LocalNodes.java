package io.epmesh.core.local;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.OwnerEntries;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.ClusterState;
import io.epmesh.names.FullName;
import io.epmesh.names.NameReservation;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.Protocol;
import io.epmesh.names.OwnNodes;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.PublishedNode.EpmdFields;
import io.epmesh.names.PublishedNode.Flag;
import io.epmesh.names.PublishedNode.NodeAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The snapshot of this host's listed nodes that gossip and lookups read. It decides nothing: the
/// thread `epmd` copies each record here from the table of nodes. Any thread may read, and change
/// the peer's description.
public final class LocalNodes implements OwnNodes {
    private final AtomicReference<State> state;
    private final ClusterReports reports = new ClusterReports();
    private volatile Runnable onChange = () -> {};

    /// A listed node.
    ///
    /// @param asked completes when the first probe for the node's full name has ended, or none is
    ///   needed
    /// @param mapped where the node is listed instead of its own endpoint; see [#publishAt]
    private record Node(
            Registration registration,
            PublishedNode own,
            CompletableFuture<Void> asked,
            Optional<InetSocketAddress> mapped) {
        long id() {
            return registration.id();
        }

        PublishedNode published() {
            return mapped.map(own::at).orElse(own);
        }
    }

    /// @param entries of the nodes and the description, as published
    private record State(
            PMap<Key, Node> nodes,
            PeerDescription description,
            NamedAddresses named,
            OwnerEntries entries) {
        /// Adds or replaces a node. Returns the unchanged state if that would exceed gossip's
        /// limits for one owner, because peers would then hide all of this peer's entries.
        State plus(Node node) {
            Key key = node.published().key();
            State more =
                    with(
                            nodes.plus(key, node),
                            named.plus(node.published(), description),
                            entries.minus(NameReservation.key(node.published().name()))
                                    .plus(key, node.published().encode()));
            return more.entries.areWithinLimits() ? more : this;
        }

        State described(UnaryOperator<PeerDescription> change) {
            PeerDescription now = change.apply(description);
            return new State(
                    nodes,
                    now,
                    named,
                    entries.plus(PeerDescription.KEY, named.addTo(now).encode()));
        }

        State minus(NodeName name) {
            Key key = PublishedNode.key(name.value());
            return with(
                    nodes.minus(key),
                    named.minus(key),
                    entries.minus(key).minus(NameReservation.key(name.value())));
        }

        State reserving(NodeName name, FullName node) {
            OwnerEntries more =
                    entries.plus(NameReservation.key(name.value()), NameReservation.value(node));
            return more.areWithinLimits() ? with(nodes, named, more) : this;
        }

        private State with(
                PMap<Key, Node> newNodes, NamedAddresses newNamed, OwnerEntries newEntries) {
            State next = new State(newNodes, description, newNamed, newEntries);
            return newNamed.equals(named) ? next : next.described(UnaryOperator.identity());
        }
    }

    public LocalNodes(PeerDescription description) {
        this.state =
                new AtomicReference<>(
                        new State(
                                HashTreePMap.<Key, Node>empty(),
                                description,
                                NamedAddresses.NONE,
                                OwnerEntries.EMPTY.plus(
                                        PeerDescription.KEY, description.encode())));
    }

    /// Sets what runs after a change of [#entries], on the thread that has made it.
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /// Changes this peer's description.
    public void describe(UnaryOperator<PeerDescription> change) {
        state.updateAndGet(s -> s.described(change));
        onChange.run();
    }

    /// Publishes the ids of the other peers that have this peer's host name, if the list has
    /// changed.
    public void publishDuplicateNames(List<PeerId> others) {
        if (!others.equals(state.get().description().sameNamePeers())) {
            describe(it -> it.toBuilder().sameNamePeers(others).build());
        }
    }

    /// The names of this host, the canonical one first.
    public List<String> hosts() {
        return state.get().description().hosts();
    }

    /// What this peer publishes.
    public PMap<Key, Bytes> entries() {
        return state.get().entries().byKey();
    }

    /// Whether the name forms a valid full name, and so can be published in the mesh. If not, only
    /// this host's EPMD answers for it.
    public boolean canCarry(NodeName name) {
        return assumedName(name).isPresent();
    }

    private Optional<FullName> assumedName(NodeName name) {
        return FullName.read(
                name.isFull() ? name.value() : name.value() + "@" + hosts().getFirst());
    }

    /// Publishes a record, replacing the previous record of that name.
    ///
    /// @return false if this would exceed gossip's limits for one owner; the previous record then
    ///   stays
    public boolean put(NodeRecord node) {
        Optional<FullName> assumed = assumedName(node.name());
        if (assumed.isEmpty() || !node.isListed()) {
            String shortName = node.name().withoutHost().value();
            // Reserve the name only if this peer may probe nodes. Otherwise it would never notice
            // that the node has stopped.
            boolean mayProbe = state.get().description().asksNodes();
            unlist(
                    node.name(),
                    node.identity()
                            .host()
                            .filter(_ -> mayProbe)
                            .flatMap(host -> FullName.read(shortName + "@" + host)));
            return true;
        }
        long id = node.registration().id();
        Optional<Node> before = node(node.name().value());
        // A node keeps its assumed host part if the host is renamed.
        String host =
                before.filter(it -> it.id() == id)
                        .map(it -> it.published().host())
                        .orElse(assumed.get().host());
        CompletableFuture<Void> asked =
                before.map(Node::asked)
                        .filter(it -> !it.isDone())
                        .orElseGet(CompletableFuture::new);
        Optional<InetSocketAddress> mapped =
                before.filter(it -> it.registration().equals(node.registration()))
                        .flatMap(Node::mapped);
        if (before.filter(it -> it.id() == id).isEmpty()) {
            reports.registered(
                    node, before.filter(it -> it.own().port() == node.port()).isPresent());
        }
        PublishedNode own = published(node, host).with(reports.of(node.name().value()));
        Node after = new Node(node.registration(), own, asked, mapped);
        state.updateAndGet(s -> s.plus(after));
        if (!before.map(Node::published).equals(Optional.of(after.published()))) {
            onChange.run();
        }
        if (!node.isPending()) {
            asked.complete(null);
        }
        return node(node.name().value()).equals(Optional.of(after));
    }

    /// Lists a node of another host at the endpoint of its mapping, until it registers again. Its
    /// source address may be of no use to callers, and would look like a second node of that name.
    ///
    /// @return false if the node or the endpoint is on this host, where the registration says best
    ///   how to reach the node
    @Override
    public boolean publishAt(String name, InetSocketAddress mapped) {
        Optional<Node> moved =
                node(name)
                        .filter(it -> !isHere(it.registration().source()))
                        .filter(_ -> !isHere(mapped.getAddress()))
                        .map(it ->
                                new Node(
                                        it.registration(),
                                        it.own(),
                                        it.asked(),
                                        Optional.of(mapped)));
        moved.ifPresent(it -> {
            state.updateAndGet(s -> s.plus(it));
            onChange.run();
        });
        return moved.isPresent() && moved.equals(node(name));
    }

    private boolean isHere(InetAddress address) {
        return OwnAddresses.contains(address)
                || PeerAddresses.of(state.get().description()).contains(address);
    }

    /// Sets the nodes that were drained before this peer started. Call this before any [#put].
    ///
    /// @param save is given all drained nodes after each change, and must not block
    public void restoreDrained(List<String> names, Consumer<List<String>> save) {
        reports.restore(names, save);
    }

    @Override
    public void expect(String name, Optional<ClusterState> cluster) {
        reports.expect(name, cluster);
    }

    @Override
    public void report(String name, Optional<ClusterState> cluster) {
        node(name)
                .filter(it -> !it.own().cluster().equals(cluster))
                .ifPresent(it -> {
                    reports.set(name, cluster);
                    Node next =
                            new Node(
                                    it.registration(),
                                    it.own().with(cluster),
                                    it.asked(),
                                    it.mapped());
                    state.updateAndGet(s -> s.plus(next));
                    onChange.run();
                });
    }

    public void remove(NodeName name) {
        reports.set(name.value(), Optional.empty());
        unlist(name, Optional.empty());
    }

    /// Removes a node from the published entries.
    ///
    /// @param reservedFor if present, a reservation of this full name is published instead, because
    ///   the node may still run
    private void unlist(NodeName name, Optional<FullName> reservedFor) {
        Optional<Node> listed = node(name.value());
        boolean wasReserved = entries().containsKey(NameReservation.key(name.value()));
        if (listed.isEmpty() && wasReserved == reservedFor.isPresent()) {
            return;
        }
        state.updateAndGet(before -> {
            State without = before.minus(name);
            return reservedFor.map(node -> without.reserving(name, node)).orElse(without);
        });
        onChange.run();
        listed.ifPresent(node -> node.asked().complete(null));
    }

    /// Completes when the first probe for a node's full name has ended; at once if no probe is
    /// pending.
    CompletableFuture<Void> whenAsked(String name) {
        return node(name)
                .map(it -> it.asked().copy())
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private Optional<Node> node(String name) {
        return Optional.ofNullable(state.get().nodes().get(PublishedNode.key(name)));
    }

    /// Finds a node of this host by its short name. A second node with the same short name is
    /// stored, and found, under its full name.
    @Override
    public Optional<PublishedNode> find(String name) {
        return node(name).map(Node::published);
    }

    /// The entry that a node of this host will have in the mesh's table.
    public Optional<NodeEntry> entry(String name, PeerId self) {
        State now = state.get();
        return Optional.ofNullable(now.nodes().get(PublishedNode.key(name)))
                .flatMap(node ->
                        node.published().entry(self, NodeEntry.State.UP, now.description()));
    }

    @Override
    public Collection<PublishedNode> all() {
        return state.get().nodes().values().stream().map(Node::published).toList();
    }

    boolean holds(Registration registration) {
        return node(registration.name().value())
                .filter(it -> it.id() == registration.id())
                .isPresent();
    }

    private PublishedNode published(NodeRecord node, String assumedHost) {
        Registration registration = node.registration();
        PortInfo info = registration.info();
        Optional<InetAddress> address =
                node.isInOtherNamespace()
                        ? Optional.of(registration.source())
                        : node.boundTo().filter(this::isReachable);
        Protocol protocol =
                new Protocol(info.highestVersion(), info.lowestVersion(), info.protocol());
        Bytes extra = Bytes.copyOf(info.extra().toBytes());
        Set<Flag> flags = EnumSet.allOf(Flag.class);
        flags.removeIf(flag -> !applies(flag, node));
        return new PublishedNode(
                node.name().value(),
                node.identity().host().orElse(assumedHost),
                new NodeAddresses(
                        address.map(InetAddress::getHostAddress),
                        localAddress(node).map(InetAddress::getHostAddress)),
                new EpmdFields(info.port(), info.nodeType(), protocol, extra),
                node.identity().creation(),
                registration.since().truncatedTo(ChronoUnit.MILLIS),
                flags);
    }

    private static boolean applies(Flag flag, NodeRecord node) {
        return switch (flag) {
            case HOST_VERIFIED -> node.identity().host().isPresent();
            case ADOPTED -> node.state() == RegistrationState.ADOPTED;
            case CREATION_VERIFIED -> node.identity().isVerified();
            case DECLINED -> node.naming() == Naming.DECLINED;
            case TAKES_STREAMS -> node.registration().takesStreams();
        };
    }

    /// The address that clients on this host must use if the node does not listen on its published
    /// address, for example because it is bound to loopback or the host is behind NAT.
    private Optional<InetAddress> localAddress(NodeRecord node) {
        if (node.isInOtherNamespace()) {
            return Optional.empty();
        }
        if (node.boundTo().isPresent()) {
            return node.boundTo().filter(it -> !isReachable(it));
        }
        boolean listensEverywhere = node.socket().isPresent();
        return Optional.of(node.registration().source())
                .filter(_ -> listensEverywhere && isBehindNat());
    }

    /// Whether other hosts can use an address of this one. They cannot if this host is behind NAT.
    private boolean isReachable(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isLinkLocalAddress() && !isBehindNat();
    }

    private boolean isBehindNat() {
        return !OwnAddresses.containsLiteral(state.get().description().advertise().getFirst());
    }
}
