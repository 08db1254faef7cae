package io.epmesh.gossip.stack;

import io.epmesh.base.Waits;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.MeshNetwork;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.transport.KeySource;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// A network on loopback that records what it receives. Thread-safe.
final class StackPeer implements Network.Listener, AutoCloseable {
    final PeerId id;
    final MeshNetwork network;
    final AtomicInteger received = new AtomicInteger();

    final Set<PeerId> suspects = ConcurrentHashMap.newKeySet();

    /// @param join ports of loopback
    StackPeer(StackSettings stack, Optional<Path> key, int port, int... join) {
        this(stack, key, Optional.empty(), port, join);
    }

    StackPeer(
            StackSettings stack,
            Optional<Path> key,
            Optional<Path> remembered,
            int port,
            int... join) {
        id = new PeerId(port, port);
        var place =
                new NetworkSettings.Place(
                        InetAddress.ofLiteral("127.0.0.1"), port, Optional.empty());
        List<JoinTarget> targets =
                IntStream.of(join)
                        .<JoinTarget>mapToObj(
                                it -> new JoinTarget.Peer("127.0.0.1", it, OptionalInt.empty()))
                        .toList();
        network =
                Networks.create(
                        Optional.of(stack),
                        new NetworkSettings(
                                "test",
                                id,
                                1,
                                () -> place,
                                new NetworkSettings.Join(targets, remembered),
                                key.map(KeySource::of)),
                        (_, _) -> {},
                        _ -> {});
        network.start(this);
    }

    List<String> view() {
        return network.report().stack().map(NetworkReport.Stack::view).orElse(List.of());
    }

    void awaitView(int size) {
        Waits.await().until(this::view, it -> it.size() == size);
    }

    void awaitProblem(String text) {
        Waits.await()
                .until(
                        () -> network.report().problems(),
                        all -> all.stream().anyMatch(it -> it.sentence().contains(text)));
    }

    @Override
    public void received(byte[] message) {
        received.incrementAndGet();
    }

    @Override
    public void disconnected(PeerId peer) {
        suspects.add(peer);
    }

    @Override
    public void connectionRefused(PeerId peer, long incarnation) {}

    @Override
    public void listening() {}

    @Override
    public void connecting(PeerId peer) {}

    @Override
    public void unreachable(PeerId peer) {}

    @Override
    public void close() {
        network.close();
    }
}
