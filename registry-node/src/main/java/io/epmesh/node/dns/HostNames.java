package io.epmesh.node.dns;

import io.epmesh.node.naming.FullName;
import io.epmesh.node.naming.NodeEntry;
import io.epmesh.node.naming.PeerDescription;
import io.netty.handler.codec.dns.DnsRecordType;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the mesh knows about host names and their addresses. Used on the thread `dns`.
record HostNames(NameIndex index) {
    /// How many nodes of a host decide about it, so that a query's cost has a bound.
    static final int SAMPLE = 32;

    /// A name that the mesh knows. Immutable.
    sealed interface Known {}

    /// The view has the answer.
    record Answered(Answer answer) implements Known {}

    /// A host without a peer. Its address only helps if an epmd there knows its nodes.
    ///
    /// @param nodes up to [#SAMPLE] of its mappings, at least one
    record Mapped(List<NodeEntry> nodes) implements Known {}

    Optional<Known> find(String name, DnsRecordType type) {
        Optional<InetAddress> reverse = DomainNames.fromReverse(name);
        if (reverse.isPresent()) {
            return nameOf(reverse.get())
                    .map(host -> new Answered(Answer.of(type, List.of(new Answer.Pointer(host)))));
        }
        if (!isHostName(name)) {
            return Optional.empty();
        }
        List<NodeEntry> nodes = index.onHost(name).stream().limit(SAMPLE).toList();
        List<String> registered =
                nodes.stream()
                        .filter(node -> node.peer().isPresent())
                        .map(NodeEntry::address)
                        .toList();
        List<InetAddress> addresses =
                index.peer(name)
                        .map(peer -> addresses(peer, registered))
                        .orElse(registered.stream())
                        .flatMap(literal -> DomainNames.literal(literal).stream())
                        .distinct()
                        .toList();
        if (!addresses.isEmpty()) {
            return Optional.of(new Answered(Answer.ofAddresses(type, addresses)));
        }
        return nodes.isEmpty() ? Optional.empty() : Optional.of(new Mapped(nodes));
    }

    /// Erlang dials only the first address. So if a node is bound to another address of the host,
    /// that comes first: nodes that are not bound listen there too.
    private static Stream<String> addresses(PeerDescription peer, List<String> registered) {
        return Stream.concat(
                registered.stream()
                        .filter(it -> !peer.advertise().contains(it) && peer.hosts().contains(it)),
                peer.advertise().stream());
    }

    /// RabbitMQ makes node names of the answer, so a host part that nodes use has priority: first
    /// one of the peer's own names, then the longer one, which it can shorten.
    private Optional<String> nameOf(InetAddress address) {
        List<String> ofPeer =
                index.peer(address.getHostAddress()).map(PeerDescription::hosts).orElse(List.of());
        return index.at(address).stream()
                .limit(SAMPLE)
                .map(node -> node.node().host())
                .filter(HostNames::isHostName)
                .max(
                        Comparator.<String, Boolean>comparing(ofPeer::contains)
                                .thenComparingInt(String::length))
                .or(() -> ofPeer.stream().filter(HostNames::isHostName).findFirst());
    }

    private static boolean isHostName(String name) {
        return DomainNames.isValid(name) && !new FullName("any", name).isOfSpeaker();
    }
}
