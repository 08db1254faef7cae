package io.epmesh.gossip.runtime;

import io.epmesh.gossip.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/// The clock of several running peers. It advances only while the test waits, and only when each
/// peer has handled its events. So no peer is ever late, however busy the machine is. Owned by the
/// test's thread; any thread may read the time.
final class Lockstep {
    private static final Duration STEP = Duration.ofMillis(50);
    private static final PeerId UNKNOWN = new PeerId(-1, -1);

    private final AtomicLong nanos = new AtomicLong();
    private final List<Gossip> peers = new ArrayList<>();

    /// Each reading takes a nanosecond, so that round trips take some time.
    long nanoTime() {
        return nanos.incrementAndGet();
    }

    void add(Gossip running) {
        peers.add(running);
    }

    /// Stops waiting for a peer whose thread the test blocks, so that time can advance without it.
    void remove(Gossip held) {
        peers.remove(held);
    }

    void advanceUntil(String what, Callable<Boolean> condition) {
        Polling.await(what).until(() -> condition.call() || step());
    }

    /// Advances the clock and waits until each peer has handled its events. Forgetting an unknown
    /// peer serves as a barrier: the request wakes the peer, and is refused after all earlier
    /// events, or if the peer has stopped.
    private boolean step() throws Exception {
        nanos.addAndGet(STEP.toNanos());
        for (var answer : peers.stream().map(peer -> peer.forget(UNKNOWN)).toList()) {
            MeshPeer.await(answer);
        }
        return false;
    }
}
