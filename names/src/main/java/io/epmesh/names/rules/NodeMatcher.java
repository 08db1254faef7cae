package io.epmesh.names.rules;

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

/// Says which patterns mean one node. Immutable.
///
/// A node that does not tell its peer its name, because of an allow list or its own TLS, is listed
/// with an assumed host part. Cables to it have that name, while cables from it and rules have its
/// true one. A short name is unique on its host, so all these names mean the same node.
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

    /// {@return the name that cables to the node have}
    public FullName listed() {
        return listed;
    }

    /// {@return whether the node is listed with an assumed host part}
    public boolean isAssumed() {
        return isAssumed;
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

    /// The node that was listed under this name until it told its own. Cables and rules keep the
    /// old name.
    private static Optional<NodeEntry> renamed(NameTable names, FullName node) {
        return names.descriptions().entrySet().stream()
                .filter(peer -> peer.getValue().hosts().getFirst().equals(node.host()))
                .flatMap(peer -> names.lookupAt(peer.getKey(), node.name()).stream())
                .findFirst();
    }

    /// The nodes that a name may mean if no peer has its host part. `h1.example.com` suggests `h1`.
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
