package io.epmesh.gossip.entries;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Witness;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LivenessTest extends LivenessScene {
    @Test
    void due_calm_isOneNeighbourAfterTheOther() {
        List<PeerId> asked = new ArrayList<>();
        for (int i = 0; i < 180; i++) {
            now += TICK;
            liveness.due(now)
                    .ifPresent(id -> {
                        asked.add(id);
                        hear(id);
                    });
            liveness.tick(now);
        }
        assertThat(asked).containsExactly(A, B, C, A, B, C);
        assertThat(drain()).as("nothing else is said").isEmpty();
    }

    /// Otherwise ten peers could all have asked one just before it vanished.
    @Test
    void due_neighbourThatHasAsked_comesLast() {
        now += Liveness.ASK_NANOS;
        owner(A).contact().questioned(now);
        now += TICK;
        owner(C).contact().questioned(now);
        now += TICK;
        List<PeerId> asked = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            PeerId next = liveness.due(now).orElseThrow();
            asked.add(next);
            hear(next);
            now += Liveness.ASK_NANOS;
        }
        assertThat(asked).containsExactly(B, A, C);
    }

    @Test
    void neighbour_thatDoesNotAnswer_isAskedByOthersTooThenAccusedThenOrphaned() {
        silence(A, 450);
        assertThat(pings(drain())).isEmpty();
        silence(A, 100);
        assertThat(pings(drain())).as("it may be slow").extracting(Letter::to).containsOnly(A);
        silence(A, 500);
        assertThat(pings(drain())).extracting(Letter::to).contains(A, B, C);
        silence(A, 1_400);
        assertThat(accused(drain())).as("not yet").isEmpty();
        silence(A, 150);
        assertThat(accused(drain())).containsOnly(A);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
        silence(A, 800);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
        assertThat(phase(B)).isEqualTo(Phase.LIVING);
    }

    /// A host without its cable: each attempt to connect fails at once.
    @Test
    void missed_againAndAgain_doesNotDelayTheEnd() {
        for (int i = 0; i < 40; i++) {
            liveness.missed(A, now);
            run(100);
        }
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
    }

    @Test
    void neighbour_heardOfThroughAnother_isInDoubtNoLonger() {
        silence(A, 2_000);
        tell(B, line(A, 2, Set.of(), 0));
        silence(A, 2_000);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
        assertThat(accused(drain())).isEmpty();
    }

    @Test
    void beat_fromBeforeTheDoubt_doesNotEndIt() {
        silence(A, 2_000);
        tell(B, line(A, 2, Set.of(), 1_900));
        silence(A, 2_000);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
    }

    @Test
    void orphan_thatSpeaksAgain_isAskedForALaterBeat() {
        orphan(A);
        hear(A);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
        assertThat(drain()).contains(new Letter(A, new Ping(A, new Beat(5, 1))));
        liveness.heard(owner(A), new Beat(5, 2), now);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
    }

    @Test
    void orphans_areTriedInTurn() {
        List<PeerId> gone = List.of(A, B, C);
        gone.forEach(this::orphan);
        for (int round = 0; round < 5; round++) {
            run(4_500);
            assertThat(pings(drain()))
                    .extracting(Letter::to)
                    .containsExactlyInAnyOrderElementsOf(gone);
        }
    }

    /// Each attempt costs a connection, and all of them together are enough.
    @Test
    void orphans_inALargeMesh_areTriedMoreRarelyByEach() {
        for (int i = 10; i < 44; i++) {
            meet(new PeerId(0, i));
        }
        orphan(A);
        run(45_000);
        assertThat(pings(drain())).extracting(Letter::to).containsOnly(A).hasSize(10);
    }

    /// The only one that would answer may be the last of them.
    @Test
    void orphans_moreThanAreLeft_areTriedMoreOften() {
        for (int i = 10; i < 47; i++) {
            meet(new PeerId(0, i));
        }
        List.copyOf(owners.living()).forEach(owner -> owners.orphan(owner, now));
        run(20_000);
        assertThat(pings(drain())).extracting(Letter::to).doesNotHaveDuplicates().hasSize(40);
    }

    @Test
    void word_ofOneThatDoubts_revivesNobody() {
        orphan(A);
        tell(B, line(A, 2, EnumSet.of(Mark.DOUBTED), 100));
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
        tell(B, line(A, 3, Set.of(), 3_600_000));
        assertThat(phase(A)).as("silence means nothing").isEqualTo(Phase.LIVING);
    }

    @Test
    void cutOff_mostNeighboursSilent_everybodyIsAsked() {
        for (int i = 10; i < 60; i++) {
            meet(new PeerId(0, i));
        }
        for (int i = 0; i < 600; i++) { // 30 s
            now += TICK;
            liveness.due(now);
            liveness.tick(now);
        }
        assertThat(owners.living()).isEmpty();
    }

    /// They may seem slow because this machine is, and more questions would make it slower.
    @Test
    void doubted_many_areAskedLessOftenEach() {
        silence(A, 1_500);
        int alone = pings(drain()).size();
        for (int i = 10; i < 50; i++) {
            PeerId id = new PeerId(0, i);
            meet(id);
            liveness.ask(owner(id), now);
        }
        drain();
        run(1_500);
        assertThat(pings(drain())).hasSizeLessThan(20 * alone);
    }

    /// A busy machine gets no more to do because it is busy.
    @Test
    void neighbours_thatAnswerLate_areInDoubtLater() {
        answersAreLate();
        silence(B, 1_500);
        assertThat(pings(drain())).isEmpty();
        silence(B, 200);
        assertThat(pings(drain())).extracting(Letter::to).contains(B);
    }

    @Test
    void tick_heldUp_provesNothingAboutOthers() {
        silence(A, 1_000);
        drain();
        for (int i = 0; i < 20; i++) {
            now += 500 * MILLI;
            liveness.late(450 * MILLI, now);
            liveness.tick(now);
        }
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
        assertThat(pings(drain())).as("no witnesses").extracting(Letter::to).containsOnly(A);
        run(5_000);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
    }

    @Test
    void orphan_silentForADay_isDroppedAndForgottenAfterAWeek() {
        orphan(A);
        now += GonePeers.KEEP_NANOS + 1;
        liveness.tick(now);
        assertThat(phase(A)).isEqualTo(Phase.LEFT);
        now += GonePeers.FORGOTTEN_NANOS;
        liveness.tick(now);
        assertThat(owners.find(A)).isEmpty();
    }

    /// It was not heard of for days, because nobody had to mention it.
    @Test
    void orphan_thatLivedForDays_isKeptForADayAllTheSame() {
        for (long end = now + 2 * GonePeers.KEEP_NANOS; now < end; ) {
            now += Liveness.STALL_NANOS;
            liveness.tick(now);
        }
        orphan(A);
        run(1_000);
        assertThat(phase(A)).isEqualTo(Phase.ORPHANED);
    }

    @Test
    void tick_afterThisPeerStoodStill_forgivesTheOthers() {
        silence(A, 1_000);
        now += 60_000 * MILLI; // asleep
        silence(A, 500);
        assertThat(phase(A)).isEqualTo(Phase.LIVING);
        silence(A, 3_000);
        assertThat(phase(A)).as("the clock goes on from before").isEqualTo(Phase.ORPHANED);
    }

    @Test
    void standstill_untilTheyAreHeard_isNoWordForOthers() {
        run(1_000);
        now += 60_000 * MILLI;
        liveness.wake(now);
        assertThat(owner(A).line(now).is(Mark.DOUBTED)).isTrue();
        hear(A);
        assertThat(owner(A).line(now).is(Mark.DOUBTED)).isFalse();
    }

    /// Or a new peer that asks this one would believe that most others are gone.
    @Test
    void pause_untilTheNextQuestion_isNoStandstill() {
        liveness.due(now);
        hear(A);
        now += liveness.nextTickIn(now);
        liveness.tick(now);
        assertThat(owner(B).line(now).is(Mark.DOUBTED)).isFalse();
    }

    @Test
    void pinged_self_answersWithANewBeat() {
        Beat before = liveness.beat();
        liveness.pinged(A, new Ping(SELF, before), now);
        assertThat(drain()).containsExactly(new Letter(A, new Alive()));
        assertThat(liveness.beat().isAfter(before)).isTrue();
    }

    /// Each beat that only some know is one more that an accusation must be repeated with.
    @Test
    void pinged_byOneThatKnowsAnOlderBeat_needsNoNewOne() {
        Beat before = liveness.beat();
        liveness.pinged(A, new Ping(SELF, before), now);
        Beat later = liveness.beat();
        liveness.pinged(B, new Ping(SELF, before), now);
        assertThat(liveness.beat()).isEqualTo(later);
    }

    @Test
    void pinged_forAnotherWhoseLaterBeatIsKnown_asksForAnEvenLater() {
        liveness.heard(owner(B), new Beat(5, 3), now);
        liveness.pinged(A, new Ping(B, new Beat(5, 1)), now);
        assertThat(drain())
                .containsExactlyInAnyOrder(
                        new Letter(A, new Witness(List.of(owner(B).line(now)))),
                        new Letter(B, new Ping(B, new Beat(5, 3))));
    }

    @Test
    void pinged_forAnother_asksItAndPassesItsBeatOn() {
        Ping ping = new Ping(B, new Beat(5, 1));
        liveness.pinged(A, ping, now);
        assertThat(drain()).containsExactly(new Letter(B, ping));
        liveness.heard(owner(B), new Beat(5, 2), now);
        Letter answer = new Letter(A, new Witness(List.of(owner(B).line(now))));
        assertThat(drain()).containsExactly(answer);
        liveness.heard(owner(B), new Beat(5, 3), now);
        assertThat(drain()).as("once is enough").isEmpty();
        liveness.pinged(A, ping, now);
        assertThat(drain()).as("known by now").hasSize(2);
    }

    @Test
    void oldPeers_expectANewBeatTwiceASecond() {
        assertThat(liveness.awaitingBeat(now)).as("there are none").isEmpty();
        owners.speaks(owner(A), 1);
        for (int i = 0; i < 40; i++) {
            now += TICK;
            assertThat(liveness.awaitingBeat(now))
                    .isEqualTo(i % 10 == 9 ? List.of(owner(A)) : List.of());
        }
        assertThat(liveness.beat()).isEqualTo(new Beat(7, 5));
    }

    @Test
    void nextTick_calm_isTheNextQuestionAndInDoubtSoon() {
        liveness.due(now);
        assertThat(liveness.nextTickIn(now)).isEqualTo(Liveness.ANSWER_NANOS);
        hear(A);
        assertThat(liveness.nextTickIn(now)).isEqualTo(Liveness.ASK_NANOS);
        liveness.refused(A, now);
        assertThat(liveness.nextTickIn(now)).isEqualTo(Liveness.REFUSAL_NANOS / 3);
    }

    /// Or each death would wake all peers of a large mesh twenty times a second.
    @Test
    void nextTickIn_accusedThatIsNoNeighbour_isItsEnd() {
        for (int i = 0; i < 40; i++) {
            meet(new PeerId(1, i));
        }
        PeerId far =
                owners.living().stream()
                        .map(Owner::id)
                        .filter(id -> !neighbours.own().contains(id))
                        .findFirst()
                        .orElseThrow();
        liveness.due(now);
        tell(B, line(far, 1, EnumSet.of(Mark.GONE, Mark.REFUSED), 300));
        liveness.tick(now);
        drain();
        assertThat(liveness.nextTickIn(now)).isEqualTo(Liveness.REFUSAL_NANOS);
        now += Liveness.REFUSAL_NANOS;
        liveness.tick(now);
        assertThat(phase(far)).isEqualTo(Phase.ORPHANED);
    }
}
