package io.epmesh.gossip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.BroadcastUpdate;
import io.epmesh.gossip.wire.Message.Probe;
import io.epmesh.gossip.wire.Message.Summary;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BroadcastTest extends MembershipFixture {
    private final BroadcastUpdate update = new BroadcastUpdate(A, new Message.Alive());

    @Test
    void update_inALargeMesh_goesToAFewNeighboursOnce() {
        grow();
        membership.broadcast().spread(update, SELF);
        run(5_000);

        assertThat(receivers(BroadcastUpdate.class)).hasSizeBetween(2, 4).doesNotHaveDuplicates();
    }

    @Test
    void update_fromASenderThatReachesAll_isNotForwarded() {
        forward();

        assertThat(receivers(BroadcastUpdate.class)).isEmpty();
    }

    @Test
    void update_toAMemberThatReliesOnThisPeer_isForwarded() {
        membership.probed(
                B, new Summary(true, DIGEST, Optional.of(new Probe(0, true, false))), now);
        forward();

        assertThat(receivers(BroadcastUpdate.class)).contains(B).doesNotContain(A);
    }

    /// If peers kept their entry point, the seed of a large mesh would be a neighbour of all peers.
    @Test
    void entryPoint_afterACycle_isReleasedAtItsNextProbe() {
        PeerId seed = grow();
        answer(seed, new Probe(0, true, true));
        run(5_000);
        assertThat(membership.neighbours().all()).contains(seed);

        run(7_000);
        assertThat(membership.neighbours().all()).doesNotContain(seed);
        Probe request = new Probe(0, false, false);
        membership.probed(seed, new Summary(true, DIGEST, Optional.of(request)), now);
        run(0);
        assertThat(sent)
                .anyMatch(it ->
                        it.to().equals(seed)
                                && it.message() instanceof Summary summary
                                && !summary.probe().orElseThrow().relies());
    }

    private void forward() {
        membership.broadcast().spread(update, A);
        membership.broadcast().arrived(update, A);
        run(0);
    }
}
