package io.epmesh.gossip.mappings;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.WriteOutcome.Done;
import io.epmesh.gossip.WriteOutcome.Refused;
import io.epmesh.gossip.WriteOutcome.Unknown;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.mappings.Writes.Answer;
import io.epmesh.gossip.mappings.Writes.Batch;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.gossip.wire.Message.LiveWrite;
import io.epmesh.gossip.wire.Message.WriterState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WritesTest {
    private static final Key A = key("a");

    private final Writes writes = new Writes(new SplittableRandom(1));
    private Mappings mappings = Mappings.EMPTY;

    @Test
    void stage_nothingWaiting_isEmpty() {
        assertThat(writes.stage(mappings)).isEmpty();
        assertThat(writes.hasBatchInFlight()).isFalse();
    }

    @Test
    void stage_batchInFlight_waitsUntilItIsReported() {
        put(1, A, "v");
        Batch first = stage();
        put(2, A, "w");
        assertThat(writes.stage(mappings)).isEmpty();
        assertThat(writes.hasBatchInFlight()).isTrue();
        land(first);
        assertThat(stage().tickets()).containsExactly(2L);
    }

    @Test
    void put_beforeTheDiskHasIt_isNotAnswered() {
        put(1, A, "v");
        Batch batch = stage();
        assertThat(writes.drainAnswers()).isEmpty();
        land(batch);
        assertThat(writes.drainAnswers()).containsExactly(new Answer(1, new Done()));
        assertThat(writes.drainAnswers()).isEmpty();
    }

    @Test
    void stage_writesOfOneKey_eachSupersedeTheOneBefore() {
        put(1, A, "v");
        put(2, A, "w");
        remove(3, A);
        List<MappingWrite> batch = stage().writes();
        assertThat(batch).extracting(write -> write.dot().counter()).containsExactly(1L, 2L, 3L);
        assertThat(batch.get(0).superseded()).isEmpty();
        assertThat(batch.get(1).superseded()).containsExactly(batch.get(0).dot());
        assertThat(batch.get(2).superseded()).containsExactly(batch.get(1).dot());
    }

    @Test
    void lateChange_beforeTheCurrentValue_changesNothing() {
        submit(1, MappingChange.put(A, Bytes.utf8("v")).asOf(500));
        land(stage());
        writes.drainAnswers();
        submit(2, MappingChange.put(A, Bytes.utf8("w")).asOf(499));
        submit(3, MappingChange.remove(A).asOf(499));
        assertThat(writes.stage(mappings)).isEmpty();
        assertThat(writes.drainAnswers())
                .containsExactly(new Answer(2, new Done(false)), new Answer(3, new Done(false)));
    }

    @Test
    void lateChange_afterTheCurrentValue_supersedesItWithItsOwnTime() {
        submit(1, MappingChange.put(A, Bytes.utf8("v")).asOf(500));
        submit(2, MappingChange.put(A, Bytes.utf8("w")).asOf(501));
        land(stage());
        assertThat(requireNonNull(mappings.byKey().get(A)).candidates())
                .extracting(it -> it.value().toUtf8() + " " + it.wallMillis())
                .containsExactly("w 501");
        submit(3, MappingChange.remove(A).asOf(502));
        land(stage());
        assertThat(mappings.byKey()).isEmpty();
    }

    @Test
    void latePut_afterANewPutInTheSameBatch_yields() {
        put(1, A, "v");
        submit(2, MappingChange.put(A, Bytes.utf8("w")).asOf(999));
        assertThat(stage().tickets()).containsExactly(1L);
    }

    @Test
    void latePut_fromTheFuture_hasThePeersTime() {
        submit(1, MappingChange.put(A, Bytes.utf8("v")).asOf(9_000));
        land(stage());
        assertThat(requireNonNull(mappings.byKey().get(A)).winner().wallMillis()).isEqualTo(1_000);
    }

    @Test
    void stage_batches_areNumberedOnWithoutAGap() {
        put(1, A, "v");
        Batch first = stage();
        land(first);
        put(2, A, "w");
        Batch second = stage();
        Dot dot = first.writes().getFirst().dot();
        assertThat(second.writes().getFirst().dot()).isEqualTo(new Dot(dot.writer(), 2));
        assertThat(second.id()).isGreaterThan(first.id());
    }

    @Test
    void failed_batch_isUnknownAndItsWriterNeverWritesAgain() {
        put(1, A, "v");
        Batch lost = stage();
        writes.failed(lost.id(), "no space");
        assertThat(writes.drainAnswers()).containsExactly(new Answer(1, new Unknown("no space")));
        put(2, A, "w");
        Dot next = stage().writes().getFirst().dot();
        assertThat(next.writer()).isNotEqualTo(lost.writes().getFirst().dot().writer());
        assertThat(next.counter()).isEqualTo(1);
    }

    @Test
    void refused_batch_leavesItsNumbersToTheNext() {
        put(1, A, "v");
        Batch first = stage();
        writes.refused(first.id(), "busy");
        assertThat(writes.drainAnswers()).containsExactly(new Answer(1, new Refused("busy")));
        put(2, A, "w");
        assertThat(stage().writes().getFirst().dot()).isEqualTo(first.writes().getFirst().dot());
    }

    @Test
    void refuseWaiting_leavesTheBatchThatIsOnItsWay() {
        put(1, A, "v");
        stage();
        put(2, A, "w");
        writes.refuseWaiting("stopped");
        assertThat(writes.drainAnswers()).containsExactly(new Answer(2, new Refused("stopped")));
        assertThat(writes.hasBatchInFlight()).isTrue();
    }

    @Test
    void remove_ofNothing_isDoneWithoutTheDisk() {
        remove(1, A);
        assertThat(writes.stage(mappings)).isEmpty();
        assertThat(writes.drainAnswers()).containsExactly(new Answer(1, new Done(false)));
    }

    @Test
    void stage_manyWrites_takesAThousandAtATime() {
        for (int i = 0; i < 1_500; i++) {
            put(i, key("n" + i), "v");
        }
        Batch first = stage();
        assertThat(first.writes()).hasSize(1_000);
        land(first);
        assertThat(stage().writes()).hasSize(500);
    }

    @Test
    void put_valueBeyondItsLimit_isRefused() {
        request(1, A, Optional.of(Bytes.wrap(new byte[Limits.VALUE_BYTES])));
        request(2, A, Optional.of(Bytes.wrap(new byte[Limits.VALUE_BYTES + 1])));
        assertThat(stage().tickets()).containsExactly(1L);
        assertThat(refused(2)).isEqualTo("value: 8193 bytes (expected: <= 8192)");
    }

    @Test
    void submit_moreThanMayWait_isRefusedAsBusy() {
        put(0, A, "v");
        Batch batch = stage();
        for (int i = 1; i <= 16_384; i++) {
            put(i, A, "v");
        }
        assertThat(writes.drainAnswers()).isEmpty();
        put(20_000, A, "v");
        assertThat(refused(20_000)).startsWith("busy");
        land(batch);
        assertThat(stage().tickets()).hasSize(1_000).startsWith(1L);
    }

    @Test
    void put_meshFull_isRefusedUnlessTheKeyExists() {
        List<LiveWrite> live = new ArrayList<>();
        for (int i = 1; i <= Limits.MAPPINGS; i++) {
            live.add(new LiveWrite(i, 1, key("n" + i), Bytes.EMPTY));
        }
        merge(List.of(new WriterState(new WriterId(9, 9), Limits.MAPPINGS, live, List.of())));
        put(1, A, "v");
        put(2, key("n5"), "v");
        remove(3, key("n6"));
        put(4, A, "v");
        assertThat(stage().tickets()).as("a removal makes room").containsExactly(2L, 3L, 4L);
        assertThat(refused(1)).contains("1 new, 100000 already");
    }

    @Test
    void put_bytesFull_isRefusedOnlyIfTheRequestNeedsMoreRoom() {
        Bytes value = Bytes.wrap(new byte[4_096 - "n0000".length()]);
        List<LiveWrite> live = new ArrayList<>();
        for (int i = 1; i <= Limits.MAPPINGS_BYTES / 4_096; i++) {
            live.add(new LiveWrite(i, 1, key("n%04d".formatted(i)), value));
        }
        merge(List.of(new WriterState(new WriterId(9, 9), live.size(), live, List.of())));
        submit(1, MappingChange.put(key("n0001"), Bytes.wrap(new byte[value.length() + 1])));
        submit(2, MappingChange.put(key("n0001"), value));
        submit(3, MappingChange.put(key("other"), value), MappingChange.remove(key("n0002")));

        assertThat(stage().tickets()).containsExactly(2L, 3L, 3L);
        assertThat(refused(1)).contains("1 new bytes, 16777216 already");
    }

    @Test
    void put_writersFull_isRefusedForANewWriterOnly() {
        put(1, A, "v");
        land(stage());
        List<WriterState> states = new ArrayList<>();
        for (int i = 0; i < Limits.WRITERS; i++) {
            states.add(new WriterState(new WriterId(9, i), 1, List.of(), List.of()));
        }
        merge(states);
        writes.drainAnswers();
        put(2, A, "w");
        Batch batch = stage();
        assertThat(batch.tickets()).containsExactly(2L);
        writes.failed(batch.id(), "the writer is abandoned");
        writes.drainAnswers();
        put(3, A, "x");
        assertThat(writes.stage(mappings)).isEmpty();
        assertThat(refused(3)).startsWith("too many writers");
    }

    @Test
    void stage_requestOfSeveralChanges_isWholeInOneBatch() {
        for (int i = 0; i < 999; i++) {
            put(i, key("n" + i), "v");
        }
        submit(
                2_000,
                MappingChange.put(A, Bytes.utf8("v")),
                MappingChange.put(key("b"), Bytes.utf8("v")));
        Batch first = stage();
        assertThat(first.writes()).hasSize(999);
        land(first);
        writes.drainAnswers();
        Batch second = stage();
        assertThat(second.tickets()).containsExactly(2_000L, 2_000L);
        land(second);
        assertThat(writes.drainAnswers()).containsExactly(new Answer(2_000, new Done()));
        assertThat(mappings.byKey()).containsKeys(A, key("b"));
        MappingChange[] many = new MappingChange[Limits.CHANGES];
        for (int i = 0; i < many.length; i++) {
            many[i] = MappingChange.put(key("m" + i), Bytes.EMPTY);
        }
        submit(3_000, many);
        put(3_001, A, "v");
        assertThat(stage().writes()).hasSize(many.length);
    }

    @Test
    void stage_requestOfWhichOneChangeIsRefused_isRefusedWhole() {
        submit(
                1,
                MappingChange.put(A, Bytes.utf8("v")),
                MappingChange.put(key("b"), Bytes.wrap(new byte[Limits.VALUE_BYTES + 1])));
        assertThat(writes.stage(mappings)).isEmpty();
        assertThat(refused(1)).startsWith("value: 8193 bytes");
    }

    @Test
    void put_severalForWhichThereIsNoRoom_areRefusedTogether() {
        List<LiveWrite> live = new ArrayList<>();
        for (int i = 1; i < Limits.MAPPINGS; i++) {
            live.add(new LiveWrite(i, 1, key("n" + i), Bytes.EMPTY));
        }
        merge(List.of(new WriterState(new WriterId(9, 9), Limits.MAPPINGS, live, List.of())));
        submit(
                1,
                MappingChange.put(A, Bytes.utf8("v")),
                MappingChange.put(key("b"), Bytes.utf8("v")));
        submit(
                2,
                MappingChange.put(A, Bytes.utf8("v")),
                MappingChange.put(key("n5"), Bytes.utf8("v")));
        assertThat(stage().tickets()).containsExactly(2L, 2L);
        assertThat(refused(1))
                .isEqualTo(
                        "mappings: 2 new, 99999 already in the mesh (expected: at most 100000 in"
                                + " total)");
    }

    @Test
    void end_concurrentPut_isKept() {
        put(1, A, "v");
        Batch first = stage();
        land(first);
        Dot old = first.writes().getFirst().dot();
        LiveWrite beside = new LiveWrite(1, 1, A, Bytes.utf8("w"));
        merge(List.of(new WriterState(new WriterId(9, 9), 1, List.of(beside), List.of())));
        submit(2, MappingChange.end(A, Set.of(old)));
        Batch second = stage();
        assertThat(second.writes().getFirst().superseded()).containsExactly(old);
        land(second);
        assertThat(mappings.dots(A)).containsExactly(new Dot(new WriterId(9, 9), 1));
        submit(3, MappingChange.end(A, Set.of(old)));
        writes.drainAnswers();
        assertThat(writes.stage(mappings)).isEmpty();
        assertThat(writes.drainAnswers()).containsExactly(new Answer(3, new Done(false)));
    }

    @Test
    void request_ofNothingOrTooMuch_isRefused() {
        assertThatThrownBy(() -> submit(1)).hasMessage("changes: 0 (expected: 1..10000)");
        MappingChange[] many = new MappingChange[Limits.CHANGES + 1];
        Arrays.fill(many, MappingChange.remove(A));
        assertThatThrownBy(() -> submit(1, many)).hasMessage("changes: 10001 (expected: 1..10000)");
    }

    @Test
    void report_ofAnotherBatch_throws() {
        put(1, A, "v");
        Batch batch = stage();
        assertThatThrownBy(() -> writes.durable(batch.id() + 1))
                .isInstanceOf(IllegalStateException.class);
        writes.durable(batch.id());
        assertThatThrownBy(() -> writes.failed(batch.id(), "twice"))
                .isInstanceOf(IllegalStateException.class);
    }

    private static Key key(String name) {
        return new Key(3, Bytes.utf8(name));
    }

    private void put(long ticket, Key key, String value) {
        request(ticket, key, Optional.of(Bytes.utf8(value)));
    }

    private void remove(long ticket, Key key) {
        request(ticket, key, Optional.empty());
    }

    private void request(long ticket, Key key, Optional<Bytes> value) {
        submit(ticket, new MappingChange(key, value, Optional.empty()));
    }

    private void submit(long ticket, MappingChange... changes) {
        writes.submit(new Writes.Request(ticket, 1_000, List.of(changes)));
    }

    private Batch stage() {
        return writes.stage(mappings).orElseThrow();
    }

    private void land(Batch batch) {
        for (MappingWrite write : writes.durable(batch.id())) {
            mappings = mappings.apply(List.of(write), _ -> {});
        }
    }

    private void merge(List<WriterState> states) {
        mappings = mappings.merge(states, _ -> {});
    }

    private String refused(long ticket) {
        return writes.drainAnswers().stream()
                .filter(answer -> answer.ticket() == ticket)
                .map(answer -> ((Refused) answer.outcome()).reason())
                .findFirst()
                .orElseThrow();
    }

    /// The second removal must not be acknowledged as a no-op: the first removal may fail, and the
    /// mapping then stays.
    @Test
    void remove_twiceInABatchThatIsRefused_isNotAcknowledged() {
        put(1, A, "v");
        land(stage());
        writes.drainAnswers();
        remove(2, A);
        remove(3, A);

        writes.refused(stage().id(), "full");

        assertThat(writes.drainAnswers()).containsExactly(new Answer(2, new Refused("full")));
        assertThat(stage().tickets()).containsExactly(3L);
    }
}
