package io.epmesh.cli.doctor;

import io.epmesh.node.cables.CableEntry;
import io.epmesh.relay.CableView;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Says which connections between nodes would survive a restart of the peers that carry them.
record Restarts(List<CableEntry> cables, CheckResults results) {
    private static final int MAX_NAMED = 5;

    /// Mapped hosts without an epmd are reached through the peer even if its relay is off.
    void ofHost(String host, boolean hasRelay) {
        List<CableView> own =
                cables.stream()
                        .filter(it -> it.peer().equals(host))
                        .map(CableEntry::cable)
                        .toList();
        long surviving = own.stream().filter(CableView::resumable).count();
        if (surviving > 0) {
            results.ok(
                    "relay",
                    "connections between nodes that survive a restart of this peer: " + surviving);
        }
        if (own.size() > surviving || (hasRelay && own.isEmpty())) {
            results.note(
                    "relay",
                    "connections between nodes that end if this peer stops: "
                            + (own.size() - surviving),
                    "Mnesia, RabbitMQ and ejabberd treat that as a partition: give both nodes the"
                            + " Erlang client, or stop this host's nodes before you restart or"
                            + " upgrade the peer. 'epmesh cables' lists the connections");
        }
    }

    void ofNode(String node) {
        others(node, CableView::resumable)
                .ifPresent(it ->
                        results.ok(
                                "restart",
                                "its connections to %s survive a restart of the peers"
                                        .formatted(it)));
        others(node, it -> !it.resumable())
                .ifPresent(it ->
                        results.note(
                                "restart",
                                "its connections to %s end if a peer that carries them stops"
                                        .formatted(it),
                                "they survive if both nodes have the Erlang client, and clients and peers"
                                        + " are up to date when they connect"));
    }

    private Optional<String> others(String node, Predicate<CableView> wanted) {
        List<String> names =
                cables.stream()
                        .map(CableEntry::cable)
                        .filter(it -> it.state() == CableView.State.JOINED && wanted.test(it))
                        .filter(it -> it.source().equals(node) || it.target().equals(node))
                        .map(it -> it.source().equals(node) ? it.target() : it.source())
                        .distinct()
                        .sorted()
                        .toList();
        int more = names.size() - MAX_NAMED;
        return names.stream()
                .limit(MAX_NAMED)
                .reduce((text, name) -> text + ", " + name)
                .map(text -> more > 0 ? "%s and %d more".formatted(text, more) : text);
    }
}
