package io.epmesh.gossip.entries;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Outbox;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.Parts;
import io.epmesh.gossip.wire.Verdict;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RumoursTest {
    private static final PeerId SELF = new PeerId(0, 1);
    private static final PeerId A = new PeerId(0, 2);
    private static final PeerId B = new PeerId(0, 3);
    private static final PeerId GONE = new PeerId(0, 4);
    private static final OwnerLine LINE = line(GONE, EnumSet.of(Mark.GONE, Mark.DOUBTED));

    private final Owners owners = new Owners(SELF, 7);
    private final Outbox outbox =
            new Outbox(new Parts(), () -> new Header(SELF, new Beat(7, 1), 1), _ -> false);
    private final Neighbours neighbours = new Neighbours(SELF, owners);
    private final Rumours rumours = new Rumours(neighbours, outbox);

    @BeforeEach
    void meetTwo() {
        meet(A);
        meet(B);
    }

    private void meet(PeerId id) {
        Owner owner = owners.meet(id, 0, 0).orElseThrow();
        owner.hear(new Beat(5, 1));
        owners.take(owner, new OwnerState(line(id, Set.of()), Map.of(), Verdict.NONE));
    }

    @Test
    void spread_isForThoseThatHaveNotSaidTheSame() {
        rumours.heard(A, LINE, 0);
        assertThat(told()).containsExactly(B);
    }

    @Test
    void spread_somethingNewer_isForAll() {
        rumours.heard(A, LINE, 0);
        rumours.heard(B, LINE, 0);
        assertThat(told()).isEmpty();
        rumours.add(GONE);
        rumours.spread(_ -> Stream.of(line(GONE, Set.of())), 0);
        assertThat(outbox.drain()).hasSize(2);
    }

    @Test
    void spread_largeMesh_isAlongTwoRings() {
        for (int i = 0; i < 40; i++) {
            meet(new PeerId(1, i));
        }
        assertThat(told()).hasSize(4).allMatch(neighbours.own()::contains);
        assertThat(neighbours.own()).hasSize(6);
    }

    @Test
    void spread_neighbourOfVersion1_isToldToo() {
        for (int i = 0; i < 40; i++) {
            meet(new PeerId(1, i));
        }
        PeerId old =
                neighbours.own().stream()
                        .filter(id -> !neighbours.forNewsOf(SELF).contains(id))
                        .findFirst()
                        .orElseThrow();
        owners.speaks(owners.find(old).orElseThrow(), 1);
        assertThat(told()).contains(old);
    }

    /// Or each new peer would turn the doubts of the one that it asked into accusations.
    @Test
    void doubt_ofAPeerThatIsNotKnown_isNotPassedOnAsItsEnd() {
        Owner stranger = owners.meet(GONE, 0, 0).orElseThrow();
        assertThat(stranger.distrust(new Beat(5, 1))).isTrue();
        assertThat(stranger.line(0).is(Mark.GONE)).isFalse();
        assertThat(stranger.end(new Beat(5, 1))).isTrue();
        assertThat(stranger.line(0).is(Mark.GONE)).isTrue();
    }

    /// The peer that knows better may be the only one that can reach it.
    @Test
    void doubt_isEndedByTheSameBeat_unlessTheMeshAgreed() {
        Owner stranger = owners.meet(GONE, 0, 0).orElseThrow();
        stranger.distrust(new Beat(5, 1));
        assertThat(stranger.hear(new Beat(5, 1))).isTrue();
        assertThat(stranger.isEnded()).isFalse();
        stranger.end(new Beat(5, 1));
        assertThat(stranger.hear(new Beat(5, 1))).isFalse();
        assertThat(stranger.isEnded()).isTrue();
    }

    private List<PeerId> told() {
        rumours.add(GONE);
        rumours.spread(_ -> Stream.of(LINE), 0);
        return outbox.drain().stream().map(packet -> ((Packet.To) packet).peer()).toList();
    }

    private static OwnerLine line(PeerId id, Set<Mark> marks) {
        return new OwnerLine(id, new Stamp(5, 1), marks, new Beat(5, 1), 1, 0, Verdict.NONE);
    }
}
