package io.epmesh.node.local;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.OwnerEntries;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.HostIs;
import io.epmesh.names.NodeEntry.Protocol;
import io.epmesh.names.NodeRegistration;
import io.epmesh.names.PeerDescription;
import java.net.InetAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// This host's nodes as this peer publishes them. One reference to an immutable state. Thread-safe.
public final class LocalNodes {
    private final AtomicReference<State> state;

    private volatile Listener listener = Listener.NONE;

    private record Node(long id, NodeRegistration registration) {}

    /// Notified of each change, on the thread that makes it.
    public interface Listener {
        Listener NONE =
                new Listener() {
                    @Override
                    public void changed() {}

                    @Override
                    public void unidentified(Registration registration) {}

                    @Override
                    public void identified() {}
                };

        /// [#entries] have changed.
        void changed();

        /// A node has registered, or was adopted. This call follows [#unidentified].
        default void appeared(Registration registration) {}

        /// A node has registered whose full name is not verified yet.
        void unidentified(Registration registration);

        /// A node has given its full name, or has declined to.
        void identified();
    }

    /// The outcome of a registration.
    public enum Admission {
        PUBLISHED,
        /// The mesh cannot carry the name, but epmd accepts it: only this host's EPMD answers it.
        LOCAL_ONLY,
        /// This host has reached the limits of one owner.
        NO_ROOM
    }

    /// @param entries of the nodes and the description, as published
    private record State(
            PMap<Key, Node> nodes,
            PeerDescription description,
            NamedAddresses named,
            OwnerEntries entries) {
        /// Returns the same state if there is no room: peers show no entries of an owner over the
        /// limits.
        State plus(Node node) {
            Key key = node.registration().key();
            State more =
                    with(
                            nodes.plus(key, node),
                            named.plus(node.registration(), description),
                            entries.plus(key, node.registration().encode()));
            return more.entries.areWithinLimits() ? more : this;
        }

        boolean holds(Key key, long id) {
            Node node = nodes.get(key);
            return node != null && node.id() == id;
        }

        State described(UnaryOperator<PeerDescription> change) {
            PeerDescription now = change.apply(description);
            return new State(
                    nodes,
                    now,
                    named,
                    entries.plus(PeerDescription.KEY, named.addTo(now).encode()));
        }

        State minus(Key key) {
            return with(nodes.minus(key), named.minus(key), entries.minus(key));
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

    /// Replaces the listener.
    public void setListener(Listener newListener) {
        listener = newListener;
    }

    /// Changes this peer's description.
    public void describe(UnaryOperator<PeerDescription> change) {
        state.updateAndGet(s -> s.described(change));
        listener.changed();
    }

    /// The names of this host, the canonical one first.
    public List<String> hosts() {
        return state.get().description().hosts();
    }

    /// What this peer publishes.
    public PMap<Key, Bytes> entries() {
        return state.get().entries().byKey();
    }

    public Admission registered(Registration registration) {
        Optional<NodeRegistration> node = asRegistered(registration);
        if (node.isEmpty()) {
            return Admission.LOCAL_ONLY;
        }
        State after = state.updateAndGet(s -> s.plus(new Node(registration.id(), node.get())));
        if (!after.holds(node.get().key(), registration.id())) {
            return Admission.NO_ROOM;
        }
        announce(registration);
        return Admission.PUBLISHED;
    }

    /// Notifies the listener of a registered node, which may have ended in the meantime.
    public void announce(Registration registration) {
        listener.changed();
        if (isUnasked(registration)) {
            listener.unidentified(registration);
        }
        listener.appeared(registration);
    }

    /// Adds a node that is adopted, with its identity if that is known. The caller must [#announce]
    /// it later: at startup there is no listener yet.
    public void adopted(Registration registration, Optional<SelfDescription> identity) {
        asRegistered(registration)
                .map(node ->
                        identity.map(self ->
                                        node.verified(self.host(), Optional.of(self.creation())))
                                .orElse(node))
                .ifPresent(node ->
                        state.updateAndGet(
                                s -> s.plus(new Node(registration.id(), node.adopted(true)))));
    }

    /// The node of an adopted registration has registered again. What is known about it is kept.
    public void handedOver(Registration adopted, Registration successor) {
        Key key = NodeRegistration.key(name(adopted));
        state.updateAndGet(s -> {
            Node node = s.nodes().get(key);
            return node != null && node.id() == adopted.id()
                    ? s.plus(new Node(successor.id(), live(node, successor)))
                    : s;
        });
        announce(successor);
    }

    private NodeRegistration live(Node adopted, Registration successor) {
        NodeRegistration known = adopted.registration();
        // Creation 0: imported from another epmd, which reports none.
        if (known.creation() != 0 && successor.host().isEmpty() && !successor.takesStreams()) {
            return known.adopted(false);
        }
        NodeRegistration fresh = asRegistered(successor).orElse(known);
        return known.declined() && successor.host().isEmpty() ? fresh.asDeclined() : fresh;
    }

    /// A registered node's verified identity; empty unless its creation is verified too.
    public Optional<SelfDescription> identityOf(Registration registration) {
        return published(registration)
                .filter(node -> node.hostIs() == HostIs.VERIFIED && node.creationVerified())
                .map(node -> new SelfDescription(node.shortName(), node.host(), node.creation()));
    }

    /// Finds a node of this host by its short name, or a namesake by its full name.
    public Optional<LocalNode> find(String name) {
        return Optional.ofNullable(state.get().nodes().get(NodeRegistration.key(name)))
                .map(LocalNodes::local);
    }

    /// The entry that a node of this host will have in the mesh's table.
    public Optional<NodeEntry> entry(String name, PeerId self) {
        State now = state.get();
        return Optional.ofNullable(now.nodes().get(NodeRegistration.key(name)))
                .flatMap(node ->
                        node.registration().entry(self, NodeEntry.State.UP, now.description()));
    }

    /// The nodes of this host.
    public Collection<LocalNode> all() {
        return state.get().nodes().values().stream().map(LocalNodes::local).toList();
    }

    private static LocalNode local(Node node) {
        NodeRegistration registration = node.registration();
        return new LocalNode(
                new FullName(registration.shortName(), registration.host()),
                registration.hostIs() == HostIs.ASSUMED,
                registration.address(),
                registration.port());
    }

    public void unregistered(Registration registration) {
        Key key = NodeRegistration.key(name(registration));
        state.updateAndGet(s -> s.holds(key, registration.id()) ? s.minus(key) : s);
        listener.changed();
    }

    /// Records the host part and creation that a node reported. Returns whether it is still
    /// registered.
    public boolean verified(
            Registration registration, String verifiedHost, Optional<Long> creation) {
        boolean registered = update(registration, node -> node.verified(verifiedHost, creation));
        if (registered) {
            listener.changed();
            listener.identified();
        }
        return registered;
    }

    /// Records that a node has refused to give its name, so that no peer asks it again. An adopted
    /// node may have registered again meanwhile, so its name and age identify it.
    public void declined(Registration registration) {
        Predicate<Node> sameAge = it -> it.registration().since().equals(since(registration));
        if (update(name(registration), sameAge, NodeRegistration::asDeclined)) {
            listener.changed();
            listener.identified();
        }
    }

    /// Whether a registered node has [#declined].
    public boolean hasDeclined(Registration registration) {
        return published(registration).filter(NodeRegistration::declined).isPresent();
    }

    /// Whether a node is registered, and has neither given its name nor [#declined].
    boolean isUnasked(Registration registration) {
        return holds(registration)
                && identityOf(registration).isEmpty()
                && !hasDeclined(registration);
    }

    private Optional<NodeRegistration> published(Registration registration) {
        return Optional.ofNullable(
                        state.get().nodes().get(NodeRegistration.key(name(registration))))
                .filter(node -> node.id() == registration.id())
                .map(Node::registration);
    }

    /// Publishes a node at the only address where it listens. The advertised address stays if other
    /// hosts cannot use that one: it is loopback or link-local, or this host is behind NAT.
    void boundTo(Registration registration, InetAddress address) {
        if (address.isLoopbackAddress()
                || address.isLinkLocalAddress()
                || !OwnAddresses.containsLiteral(
                        state.get().description().advertise().getFirst())) {
            return;
        }
        if (update(registration, node -> node.at(address.getHostAddress()))) {
            listener.changed();
        }
    }

    /// Returns whether the node is still registered.
    private boolean update(Registration registration, UnaryOperator<NodeRegistration> change) {
        return update(name(registration), node -> node.id() == registration.id(), change);
    }

    /// Returns whether the node of that name matches.
    private boolean update(
            String name, Predicate<Node> matches, UnaryOperator<NodeRegistration> change) {
        Key key = NodeRegistration.key(name);
        State after =
                state.updateAndGet(s -> {
                    Node node = s.nodes().get(key);
                    return node != null && matches.test(node)
                            ? s.plus(new Node(node.id(), change.apply(node.registration())))
                            : s;
                });
        return Optional.ofNullable(after.nodes().get(key)).filter(matches).isPresent();
    }

    public boolean holds(Registration registration) {
        return state.get().holds(NodeRegistration.key(name(registration)), registration.id());
    }

    /// Converts an EPMD registration. Its host part is assumed, unless the node sent it.
    private Optional<NodeRegistration> asRegistered(Registration registration) {
        String name = name(registration);
        Optional<FullName> full =
                FullName.read(
                        registration.name().isFull() ? name : name + "@" + hosts().getFirst());
        if (full.isEmpty()) {
            return Optional.empty();
        }
        PortInfo info = registration.info();
        InetAddress source = registration.source();
        NodeRegistration node =
                new NodeRegistration(
                        name,
                        full.get().host(),
                        HostIs.ASSUMED,
                        OwnAddresses.contains(source)
                                ? Optional.empty()
                                : Optional.of(source.getHostAddress()),
                        info.port(),
                        info.nodeType(),
                        new Protocol(info.highestVersion(), info.lowestVersion(), info.protocol()),
                        registration.creation(),
                        false,
                        since(registration),
                        Bytes.copyOf(info.extra().toBytes()),
                        false,
                        false,
                        registration.takesStreams());
        long creation = registration.ownCreation().orElse(registration.creation());
        return registration
                .host()
                .map(own -> node.verified(own, Optional.of(creation)))
                .or(() -> Optional.of(node));
    }

    /// With the precision of the table.
    private static Instant since(Registration registration) {
        return registration.since().truncatedTo(ChronoUnit.MILLIS);
    }

    private static String name(Registration registration) {
        return registration.name().value();
    }
}
