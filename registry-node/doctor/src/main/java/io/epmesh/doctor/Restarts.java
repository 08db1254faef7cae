package io.epmesh.doctor;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.api.report.Words;
import io.epmesh.doctor.report.CheckResults;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Says which connections between nodes would survive a restart of the peers that carry them.
record Restarts(List<CableEntry> cables, CheckResults results) {

    /// Reports the connections that this host's peer carries. There can be some even with the relay
    /// off, because mapped hosts without an epmd are reached through the peer.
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
        if (hasRelay && own.isEmpty()) {
            results.ok("relay", "carries no connection between nodes now");
        } else if (own.size() > surviving) {
            results.note(
                    "relay",
                    "connections between nodes that end if this peer stops: "
                            + (own.size() - surviving),
                    "Mnesia, RabbitMQ and ejabberd treat that as a partition: stop such nodes on this"
                            + " host before you restart or upgrade the peer. 'epmesh cables' lists"
                            + " the connections");
        }
        explain("relay", own.stream());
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
                                "a remedy applies only to connections that are opened after it"));
        explain("restart", cablesOf(node));
    }

    /// One note for each reason, with the connections that it applies to.
    private void explain(String step, Stream<CableView> wanted) {
        // The peers at both ends report a cable, and possibly only one of them knows the reason.
        Map<String, NotResumableReason> known = new HashMap<>();
        cables.stream()
                .map(CableEntry::cable)
                .filter(it -> it.notResumableReason() != NotResumableReason.UNKNOWN)
                .forEach(it -> known.merge(pair(it), it.notResumableReason(), Restarts::moreExact));
        Map<NotResumableReason, List<String>> pairs = new EnumMap<>(NotResumableReason.class);
        wanted.filter(it -> it.state() == CableView.State.JOINED && !it.resumable())
                .map(Restarts::pair)
                .forEach(it ->
                        pairs.computeIfAbsent(
                                        known.getOrDefault(it, NotResumableReason.UNKNOWN),
                                        _ -> new ArrayList<>())
                                .add(it));
        pairs.forEach((obstacle, its) -> {
            RestartReason reason = RestartReason.of(obstacle);
            results.note(
                    step,
                    "%s would end: %s"
                            .formatted(listed(its.stream()).orElseThrow(), reason.cause()),
                    reason.remedy());
        });
    }

    /// Picks the more specific of two reasons. The target's relay sees only that the resumption
    /// port is missing, while the caller's relay may know why.
    private static NotResumableReason moreExact(NotResumableReason one, NotResumableReason other) {
        return one == NotResumableReason.TARGET_WITHOUT_PORT ? other : one;
    }

    private static String pair(CableView cable) {
        return cable.source() + " -> " + cable.target();
    }

    private Stream<CableView> cablesOf(String node) {
        return cables.stream()
                .map(CableEntry::cable)
                .filter(it -> it.source().equals(node) || it.target().equals(node));
    }

    private Optional<String> others(String node, Predicate<CableView> wanted) {
        return listed(
                cablesOf(node)
                        .filter(it -> it.state() == CableView.State.JOINED && wanted.test(it))
                        .map(it -> it.source().equals(node) ? it.target() : it.source()));
    }

    private static Optional<String> listed(Stream<String> all) {
        List<String> names = all.distinct().sorted().toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(Words.first(names, ", "));
    }
}
