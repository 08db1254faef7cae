package io.epmesh.doctor.peers;

import io.epmesh.base.network.Addresses;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.QueryException;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds host names that the system resolves to a different address than the one that epmesh's
/// Erlang client dials. Nodes with and without the client may then use different networks. The
/// check covers the names of other peers, and the host parts of their nodes. Local nodes are left
/// out, because the client reaches them where they listen.
record PeerNetworks(Inspector inspector, CheckResults results) {
    private static final String STEP = "network";
    private static final int THREADS = 16;
    private static final int SECONDS = 3;

    /// A host name, the address that the mesh lists for it, and those that it may choose instead.
    private record Dialled(String name, String address, List<String> others) {}

    void check(List<PeerEntry> peers) {
        List<PeerEntry> others =
                peers.stream()
                        .filter(peer ->
                                !peer.self()
                                        && peer.state() == PeerEntry.State.UP
                                        && !peer.advertise().isEmpty())
                        .toList();
        if (!others.isEmpty()) {
            results.attempt(STEP, () -> check(others, inspector.nodes(Scope.MESH)));
        }
    }

    private void check(List<PeerEntry> peers, List<NodeEntry> nodes) {
        Map<Optional<String>, List<NodeEntry>> byPeer =
                nodes.stream()
                        .filter(NodeEntry::winner)
                        .collect(Collectors.groupingBy(NodeEntry::peer));
        List<Callable<List<String>>> tasks = new ArrayList<>();
        for (PeerEntry peer : peers) {
            tasks.add(
                    () -> mismatches(peer, byPeer.getOrDefault(Optional.of(peer.id()), List.of())));
        }
        ExecutorService resolvers =
                Executors.newFixedThreadPool(
                        THREADS, Thread.ofPlatform().name("resolver").daemon().factory());
        try {
            report(resolvers.invokeAll(tasks, SECONDS, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new QueryException("interrupted");
        } finally {
            resolvers.shutdownNow(); // close would wait for a resolver that hangs
        }
    }

    private void report(List<Future<List<String>>> answers) {
        answers.stream()
                .filter(it -> !it.isCancelled())
                .flatMap(it -> it.resultNow().stream())
                .forEach(text ->
                        results.note(
                                STEP,
                                text,
                                "if they must use the same network as nodes without the client, set advertise on that host to the address of its name"));
        long late = answers.stream().filter(Future::isCancelled).count();
        if (late > 0) {
            results.skipped(
                    STEP,
                    "the system did not resolve the names of %d of the peers within %d s"
                            .formatted(late, SECONDS),
                    "check the name servers in /etc/resolv.conf");
        }
    }

    /// Describes the mismatches for a peer's nodes, and at most one mismatch for the peer's own
    /// host names.
    private List<String> mismatches(PeerEntry peer, List<NodeEntry> nodes) {
        Optional<String> ofPeer =
                peer.hosts().stream()
                        .flatMap(name ->
                                mismatch(
                                        new Dialled(
                                                name,
                                                peer.advertise().getFirst(),
                                                peer.otherAddresses()))
                                        .stream())
                        .findFirst();
        Stream<String> ofNodes =
                nodes.stream()
                        // The client does not dial a container whose peer has a relay.
                        .filter(node -> peer.relayPort() == 0 || peer.announces(node.address()))
                        .map(node ->
                                new Dialled(
                                        node.node().host(), node.address(), node.otherAddresses()))
                        .distinct()
                        .flatMap(it -> mismatch(it).stream());
        return Stream.concat(ofPeer.stream(), ofNodes).distinct().toList();
    }

    private Optional<String> mismatch(Dialled host) {
        return Addresses.parseRemote(host.address())
                .filter(_ -> Addresses.parseRemote(host.name()).isEmpty())
                .flatMap(address -> mismatch(host.name(), address, host.others()));
    }

    private Optional<String> mismatch(String name, InetAddress dialled, List<String> others) {
        List<InetAddress> resolved =
                inspector.resolve(name).stream().filter(it -> !it.isLoopbackAddress()).toList();
        boolean choosesOther =
                others.stream()
                        .flatMap(it -> Addresses.parseRemote(it).stream())
                        .anyMatch(resolved::contains);
        return resolved.isEmpty() || resolved.contains(dialled) || choosesOther
                ? Optional.empty()
                : Optional.of(
                        "the system resolves %s to %s, but nodes with the Erlang client connect to %s"
                                .formatted(
                                        name,
                                        Addresses.text(resolved.getFirst()),
                                        Addresses.text(dialled)));
    }
}
