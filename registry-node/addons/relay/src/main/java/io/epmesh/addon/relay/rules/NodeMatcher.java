package io.epmesh.addon.relay.rules;

import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodePattern;
import io.epmesh.names.table.NameTable;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Decides which patterns match one particular node, which may be known by several names.
/// Immutable.
///
/// A peer cannot learn the full name of a node that uses an allow list or its own TLS, and so lists
/// the node with an assumed host part. Cables (relayed connections) to the node carry the assumed
/// name, while cables from the node, and rules, use its real name. A short name is unique on its
/// host, so all these names refer to the same node.
public final class NodeMatcher {
    private static final List<String> LOOPBACK = List.of("127.0.0.1", "localhost");

    private final NameTable names;
    private final FullName listed;
    private final List<String> hostNames;
    private final boolean isAssumed;

    /// The names that the node may have.
    private final Set<FullName> spellings = new HashSet<>();

    /// @param node the name at one end of a cable
    public NodeMatcher(NameTable names, FullName node) {
        Optional<NodeEntry> entry = entry(names, node);
        this.names = names;
        this.listed = entry.map(NodeEntry::node).orElse(node);
        this.hostNames = names.hostNamesOf(listed);
        this.isAssumed = entry.filter(NodeMatcher::hasAssumedHost).isPresent();
        spellings.add(node);
        spellings.add(listed);
        if (isAssumed) {
            Stream.concat(
                            hostNames.stream(),
                            entry.filter(names::isOwn).stream().flatMap(_ -> LOOPBACK.stream()))
                    .flatMap(host -> FullName.read(node.name() + "@" + host).stream())
                    .filter(it -> names.entries(it).isEmpty())
                    .forEach(spellings::add);
        }
    }

    public boolean matches(NodePattern pattern) {
        if (spellings.stream().anyMatch(it -> pattern.matches(it, hostNames))) {
            return true;
        }
        return pattern.isName()
                && pattern.name().equals(listed.name())
                && (isAssumed || hostNames.contains(pattern.host()))
                && entry(names, new FullName(pattern.name(), pattern.host()))
                        .filter(it -> it.node().equals(listed))
                        .isPresent();
    }

    /// {@return the node's name in the name table, which cables to the node also carry}
    public FullName listed() {
        return listed;
    }

    /// {@return whether a name may mean any of several nodes whose host parts are assumed}
    public static boolean isAmbiguous(NameTable names, FullName node) {
        return names.lookup(node).isEmpty() && guesses(names, node).size() > 1;
    }

    private static Optional<NodeEntry> entry(NameTable names, FullName node) {
        return names.lookup(node)
                .or(() -> renamed(names, node))
                .or(() ->
                        Optional.of(guesses(names, node))
                                .filter(it -> it.size() == 1)
                                .map(List::getFirst));
    }

    /// Finds the node that was listed under this assumed name until it reported its real name.
    /// Existing cables and rules still use the assumed name.
    private static Optional<NodeEntry> renamed(NameTable names, FullName node) {
        return names.descriptions().entrySet().stream()
                .filter(peer -> peer.getValue().hosts().getFirst().equals(node.host()))
                .flatMap(peer -> names.lookupAt(peer.getKey(), node.name()).stream())
                .findFirst();
    }

    /// Finds candidates for a name whose host part belongs to no peer: the nodes with the same
    /// short name and an assumed host part. If a peer's host name is a prefix of the host part, as
    /// `h1` is of `h1.example.com`, only such peers are searched.
    private static List<NodeEntry> guesses(NameTable names, FullName node) {
        if (!names.hostNamesOf(node).isEmpty()) {
            return List.of();
        }
        List<PeerId> likely =
                names.descriptions().entrySet().stream()
                        .filter(peer ->
                                peer.getValue().hosts().stream()
                                        .anyMatch(it -> node.host().startsWith(it + ".")))
                        .map(Map.Entry::getKey)
                        .toList();
        Collection<PeerId> peers = likely.isEmpty() ? names.descriptions().keySet() : likely;
        return peers.stream()
                .flatMap(peer -> names.lookupAt(peer, node.name()).stream())
                .filter(NodeMatcher::hasAssumedHost)
                .toList();
    }

    private static boolean hasAssumedHost(NodeEntry entry) {
        return entry.hostIs() == NodeEntry.HostIs.ASSUMED;
    }
}
