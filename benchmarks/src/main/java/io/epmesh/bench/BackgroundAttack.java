package io.epmesh.bench;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/// Unauthenticated clients that keep attacking one port until this is closed. They run at the
/// lowest priority, because real attackers on other hosts would take no processor time from the
/// peers.
final class BackgroundAttack implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();

    @SuppressWarnings("ThreadPriorityCheck") // the low priority is deliberate, see above
    BackgroundAttack(
            List<Attacker> kinds, InetSocketAddress target, Attacker.AttackMaterial material) {
        for (Attacker kind : kinds) {
            for (int i = 0; i < kind.count(); i++) {
                int number = i;
                threads.add(
                        Thread.ofPlatform()
                                .name("stranger")
                                .priority(Thread.MIN_PRIORITY)
                                .daemon()
                                .start(() -> kind.attackRepeatedly(number, target, material)));
            }
        }
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        for (Thread each : threads) {
            try {
                each.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
