package io.epmesh.gossip.entries;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Witness;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What follows when a host refuses connections, or others say that a peer is gone.
class AccusationTest extends LivenessScene {
    @Test
    void refused_unanswered_orphansAfterThreeTenths() {
        liveness.refused(A, now);
        run(250);
        liveness.refused(A, now); // does not delay the end
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
        run(50);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
        assertThat(lines(drain()))
                .as("everybody hears of it")
                .singleElement()
                .returns(A, OwnerLine::owner)
                .returns(EnumSet.of(Mark.GONE, Mark.DOUBTED, Mark.REFUSED), OwnerLine::marks);
    }

    @Test
    void refused_refutedByAWitness_isForgotten() {
        liveness.refused(A, now);
        run(200);
        tell(B, line(A, 2, Set.of(), 20));
        run(1_000);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
    }

    /// Or a single death would make all peers of a large mesh try the dead one, and ask for it.
    @Test
    void refused_oneThatIsNoNeighbour_isLeftToItsNeighbours() {
        for (int i = 10; i < 60; i++) {
            meet(new PeerId(0, i));
        }
        List<Owner> strangers = new ArrayList<>(owners.living());
        strangers.removeIf(owner -> neighbours.own().contains(owner.id()));
        strangers.forEach(owner -> liveness.refused(owner.id(), now));
        run(400);
        assertThat(drain()).isEmpty();
        assertThat(strangers).hasSizeGreaterThan(40).allMatch(Owner::isLiving);
    }

    @Test
    void accusation_unanswered_isPassedOnOnceAndOrphans() {
        tell(B, line(A, 1, EnumSet.of(Mark.GONE), 4_000));
        run(100);
        assertThat(drain())
                .extracting(Letter::to)
                .as("the accused is asked, the neighbours are told")
                .contains(A, B, C);
        tell(C, line(A, 1, EnumSet.of(Mark.GONE), 4_000));
        run(100);
        assertThat(accused(drain())).as("again").isEmpty();
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
        run(600);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
    }

    /// The one that was refused has asked for 300 ms already, and others for it.
    @Test
    void accusation_afterARefusal_orphansSoonAndIsPassedOnAsSuch() {
        tell(B, line(A, 1, EnumSet.of(Mark.GONE, Mark.REFUSED), 300));
        run(250);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
        assertThat(lines(drain())).singleElement().matches(line -> line.is(Mark.REFUSED));
        run(50);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
    }

    @Test
    void end_afterALaterBeat_saysNothingOfTheRefusalBefore() {
        liveness.refused(A, now);
        run(300);
        assertThat(owner(A).line(now).is(Mark.REFUSED)).isTrue();
        tell(B, line(A, 2, EnumSet.of(Mark.GONE), 4_000));
        assertThat(owner(A).line(now).is(Mark.REFUSED)).isFalse();
    }

    @Test
    void accusation_afterARefusalThatWasRefuted_takesAsLongAsAnyOther() {
        tell(B, line(A, 1, EnumSet.of(Mark.GONE, Mark.REFUSED), 300));
        liveness.heard(owner(A), new Beat(5, 2), now);
        run(50);
        drain();
        silence(A, 2_800);
        assertThat(lines(drain())).singleElement().matches(line -> !line.is(Mark.REFUSED));
    }

    @Test
    void accusation_provedWrongByALaterBeat_isTakenBackEverywhere() {
        tell(B, line(A, 1, EnumSet.of(Mark.GONE), 4_000));
        run(100);
        drain();
        liveness.heard(owner(A), new Beat(5, 2), now);
        run(50);
        assertThat(lines(drain()))
                .singleElement()
                .returns(A, OwnerLine::owner)
                .returns(Set.of(), OwnerLine::marks);
        run(2_000);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
    }

    /// Only a later beat refutes it, because other peers may have heard only the old one.
    @Test
    void accusation_ofOneThatSpeaksButSaysNothingNew_stands() {
        tell(B, line(A, 1, EnumSet.of(Mark.GONE), 4_000));
        run(400);
        hear(A);
        run(400);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
    }

    @Test
    void accusation_ofABeatLongPassed_isAnsweredWithTheLater() {
        liveness.heard(owner(A), new Beat(5, 9), now);
        tell(B, line(A, 8, EnumSet.of(Mark.GONE), 0));
        assertThat(drain())
                .containsExactly(new Letter(B, new Witness(List.of(owner(A).line(now)))));
        run(2_000);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
    }

    /// This peer may have stood still since it heard that beat, while the others agreed that the
    /// accused is gone. Nobody else knows the beat, so nobody else can accuse it again.
    @Test
    void accusation_ofABeatPassedSomeTimeAgo_isLookedInto() {
        liveness.heard(owner(A), new Beat(5, 9), now);
        now += 12_000 * MILLI;
        liveness.tick(now);
        drain();
        tell(B, line(A, 8, EnumSet.of(Mark.GONE), 9_000));
        run(3_400);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
        assertThat(lines(drain()))
                .as("all hear of it")
                .anyMatch(line -> line.is(Mark.GONE) && line.beat().equals(new Beat(5, 9)));
    }

    /// The one with the doubt must hear of it, to look into it.
    @Test
    void doubt_ofOneThatIsGone_doesNotReplaceWhatIsKnown() {
        tell(B, line(A, 1, EnumSet.of(Mark.GONE), 4_000));
        run(900);
        tell(C, line(A, 2, EnumSet.of(Mark.DOUBTED), 12_000));
        assertThat(owner(A).line(now).is(Mark.GONE)).isTrue();
    }

    /// Peers that know a later beat ignore the accusation, and tell that beat.
    @Test
    void accusation_ofAnOldBeat_isRepeatedWithTheLatestOne() {
        silence(A, 2_800);
        assertThat(accused(drain())).containsOnly(A);
        tell(B, line(A, 4, Set.of(), 4_000));
        run(50);
        assertThat(lines(drain()))
                .isNotEmpty()
                .allMatch(line -> line.is(Mark.GONE) && line.beat().equals(new Beat(5, 4)));
    }

    /// It was about that beat. Whoever finds the peer silent accuses it again, with the later one.
    @Test
    void accusation_byOthersAndAnOldLaterBeat_isOver() {
        tell(B, line(A, 1, EnumSet.of(Mark.GONE), 4_000));
        run(100);
        drain();
        tell(C, line(A, 2, Set.of(), 4_000));
        run(50);
        assertThat(lines(drain())).singleElement().returns(Set.of(), OwnerLine::marks);
        run(2_000);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
    }

    @Test
    void accusation_ofALaterBeat_isNotEndedByThatBeat() {
        tell(B, line(A, 4, EnumSet.of(Mark.GONE), 4_000));
        run(900);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
        tell(C, line(A, 4, Set.of(), 4_900));
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
    }

    @Test
    void accusation_ofThisPeer_isAnsweredWithALaterBeat() {
        Beat before = liveness.beat();
        liveness.accusedSelf(before);
        run(50);
        assertThat(liveness.beat().isAfter(before)).isTrue();
        assertThat(lines(drain())).extracting(OwnerLine::beat).containsOnly(liveness.beat());
        liveness.accusedSelf(before);
        run(50);
        assertThat(drain()).as("that is over").isEmpty();
    }

    /// Each answer to a ping has a later beat, which only the one that asked has heard.
    @Test
    void accusation_ofThisPeerAfterAnOldBeat_isAnsweredToAllOnce() {
        Beat before = liveness.beat();
        liveness.pinged(A, new Ping(SELF, before), now);
        drain();
        liveness.accusedSelf(before);
        run(50);
        assertThat(lines(drain())).extracting(OwnerLine::beat).containsOnly(liveness.beat());
        liveness.pinged(A, new Ping(SELF, before), now);
        drain();
        liveness.accusedSelf(before);
        run(50);
        assertThat(drain()).as("that is over").isEmpty();
    }

    @Test
    void accused_whereAnswersAreLate_hasMoreTimeToRefuteIt() {
        answersAreLate();
        tell(B, line(A, 1, EnumSet.of(Mark.GONE), 4_000));
        run(2_000);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
        run(1_000);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
    }
}
