package io.epmesh.gossip.transport;

import io.epmesh.base.Waits;
import io.epmesh.gossip.PeerId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// What a port has reported, in order.
final class PortEvents implements GossipPort.Listener {
    final PortCounters counters = new PortCounters();

    /// The reports about single frames, which most tests ignore.
    final BlockingQueue<String> obstacles = new LinkedBlockingQueue<>();

    final BlockingQueue<InetSocketAddress> answers = new LinkedBlockingQueue<>();
    final BlockingQueue<DialFailure> failures = new LinkedBlockingQueue<>();

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    String next() throws InterruptedException {
        return next(events);
    }

    String nextObstacle() throws InterruptedException {
        return next(obstacles);
    }

    private static String next(BlockingQueue<String> queue) throws InterruptedException {
        String event = queue.poll(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS);
        return event == null ? "nothing" : event;
    }

    @Override
    public void received(byte[] frame) {
        events.add("received " + new String(frame, StandardCharsets.UTF_8));
    }

    @Override
    public void connecting(PeerId peer) {
        obstacles.add("connecting");
    }

    @Override
    public void unreachable(PeerId peer) {
        obstacles.add("unreachable");
    }

    @Override
    public void disconnected(PeerId peer) {
        events.add("missed " + peer);
    }

    @Override
    public void connectionRefused(Destination peer) {
        events.add("gone " + peer.peer());
    }

    @Override
    public void answered(InetSocketAddress address) {
        answers.add(address);
    }

    @Override
    public void failed(InetSocketAddress address, DialFailure failure) {
        failures.add(failure);
    }

    @Override
    public void largePacketsLost(InetAddress host) {
        events.add("lost large packets");
    }

    @Override
    public void largePacketsArrived(InetAddress host) {}

    @Override
    public void rejected() {
        events.add("refused");
    }

    @Override
    public void otherKey(InetAddress host) {}

    @Override
    public void keyAccepted(InetAddress host) {}
}
