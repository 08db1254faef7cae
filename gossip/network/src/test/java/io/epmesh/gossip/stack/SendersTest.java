package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.PortCounters;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jgroups.Address;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SendersTest {
    private final Address frozen = MemberAddress.newAddress(new PeerId(1, 1), 1);
    private final Address healthy = MemberAddress.newAddress(new PeerId(2, 2), 1);
    private final CompletableFuture<Boolean> thawed = new CompletableFuture<>();
    private final PortCounters counters = new PortCounters();
    private final Queue<Address> sent = new ConcurrentLinkedQueue<>();
    private final Senders senders =
            new Senders(
                    counters,
                    (to, _) -> {
                        if (to.equals(frozen)) {
                            thawed.join();
                        }
                        sent.add(to);
                    });

    @ParameterizedTest
    @ValueSource(ints = {100, Limits.PART_BYTES})
    void stack_blocksForOnePeer_queueIsBoundedAndOthersAreServed(int size) {
        int offered = 3_000;
        byte[] message = new byte[size];
        for (int i = 0; i < offered; i++) {
            senders.send(frozen, message);
        }
        senders.send(healthy, new byte[100]);

        Waits.await().until(() -> sent.contains(healthy));
        long waiting = offered - counters.droppedFrames();
        assertThat(waiting)
                .isLessThanOrEqualTo(
                        Senders.isBulk(message)
                                ? Limits.UNSENT_BYTES / size
                                : Senders.MAX_WAITING + 1);

        thawed.complete(true);
        Waits.await().until(() -> sent.size() == waiting + 1);
    }
}
