package io.epmesh.gossip.mappings;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.MappingSpace;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.wire.MappingWrite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Local writes of mappings on their way to the disk. They are applied, sent and acknowledged only
/// when they are durable, one batch at a time. Owned by the gossip thread.
///
/// Invariant: `counter` numbers this writer's writes without a gap. If it is unclear whether a
/// batch reached the disk, the next write draws a new writer id, so no number is used for two
/// writes.
public final class Writes {
    private static final int MAX_BATCH = 1_000;
    private static final int MAX_WAITING = 16_384;

    private final RandomGenerator random;
    private final Deque<Request> waiting = new ArrayDeque<>();
    private final List<Answer> answers = new ArrayList<>();
    private @Nullable WriterId writer;
    private long counter;
    private Optional<Batch> inFlight = Optional.empty();
    private long nextBatch = 1;

    public Writes(RandomGenerator random) {
        this.random = random;
    }

    /// An atomic write: either all its changes happen, in one batch, or none.
    ///
    /// @param ticket returned in the [Answer]
    /// @param wallMillis ms since 1970 on this peer's clock
    /// @param changes 1..[Limits#CHANGES]
    public record Request(long ticket, long wallMillis, List<MappingChange> changes) {
        public Request {
            changes = List.copyOf(changes);
            if (changes.isEmpty() || changes.size() > Limits.CHANGES) {
                throw new IllegalArgumentException(
                        "changes: %d (expected: 1..%d)".formatted(changes.size(), Limits.CHANGES));
            }
        }
    }

    public record Answer(long ticket, WriteOutcome outcome) {}

    /// Writes that go to the disk together.
    ///
    /// @param id identifies the batch in [Writes#durable], [Writes#failed] and [Writes#refused]
    /// @param writes in the order of their counters
    /// @param tickets for each write, that of its request
    public record Batch(long id, List<MappingWrite> writes, List<Long> tickets) {
        public Bytes record() {
            return Bytes.wrap(JournalCodec.writes(writes));
        }
    }

    /// The mappings after the writes of a batch that is being put together. A write is applied only
    /// when a later change must see it, which is rare within one request.
    private static final class Staged {
        private final SequencedMap<Key, MappingWrite> unapplied = new LinkedHashMap<>();
        private Mappings applied;

        Staged(Mappings durable) {
            applied = durable;
        }

        /// Adds a write whose key was last passed to [#currentFor].
        void add(MappingWrite write) {
            unapplied.put(write.key(), write);
        }

        /// Mappings that have all writes of `key`, but may lack those of other keys.
        Mappings currentFor(Key key) {
            return unapplied.containsKey(key) ? all() : applied;
        }

        Mappings all() {
            applied = applied.apply(List.copyOf(unapplied.values()), _ -> {});
            unapplied.clear();
            return applied;
        }
    }

    public void submit(Request request) {
        if (waiting.size() >= MAX_WAITING) {
            refuse(
                    request,
                    "busy: %d writes are waiting for the disk. Try again later"
                            .formatted(MAX_WAITING));
        } else {
            waiting.add(request);
        }
    }

    /// The next batch to be made durable, unless one is in flight.
    public Optional<Batch> stage(Mappings mappings) {
        if (inFlight.isPresent() || waiting.isEmpty()) {
            return Optional.empty();
        }
        List<MappingWrite> writes = new ArrayList<>();
        List<Long> tickets = new ArrayList<>();
        Staged staged = new Staged(mappings);
        while (!waiting.isEmpty() && fits(waiting.element(), writes.size())) {
            Request request = waiting.remove();
            Optional<String> refusal = refusal(request, staged.all());
            if (refusal.isPresent()) {
                refuse(request, refusal.get());
                continue;
            }
            int before = writes.size();
            for (MappingChange change : request.changes()) {
                Mappings current = staged.currentFor(change.key());
                List<Dot> superseded = superseded(change, current);
                if (puts(change, current) || !superseded.isEmpty()) {
                    long now = request.wallMillis();
                    long made = Math.min(now, change.madeMillis().orElse(now));
                    MappingWrite write = write(made, change, superseded);
                    writes.add(write);
                    tickets.add(request.ticket());
                    staged.add(write);
                }
            }
            if (writes.size() == before && removesAny(request, mappings)) {
                waiting.addFirst(request); // retry: this batch has the same removal, but may fail
                break;
            }
            if (writes.size() == before) { // there is nothing to remove
                answers.add(new Answer(request.ticket(), new WriteOutcome.Done(false)));
            }
        }
        if (writes.isEmpty()) {
            return Optional.empty();
        }
        inFlight = Optional.of(new Batch(nextBatch++, List.copyOf(writes), List.copyOf(tickets)));
        return inFlight;
    }

    public boolean isIdle() {
        return inFlight.isEmpty() && waiting.isEmpty();
    }

    public boolean hasBatchInFlight() {
        return inFlight.isPresent();
    }

    /// The batch is on the disk. Returns its writes, to be applied and sent now.
    public List<MappingWrite> durable(long batch) {
        Batch done = complete(batch);
        answer(done, new WriteOutcome.Done());
        return done.writes();
    }

    /// The batch may not have reached the disk.
    public void failed(long batch, String reason) {
        Batch ended = complete(batch);
        writer = null;
        answer(ended, new WriteOutcome.Unknown(reason));
    }

    /// The batch did not reach the disk and never will, so its numbers are free again.
    public void refused(long batch, String reason) {
        Batch ended = complete(batch);
        counter -= ended.writes().size();
        answer(ended, new WriteOutcome.Refused(reason));
    }

    /// Refuses the writes that are not in a batch yet.
    public void refuseWaiting(String reason) {
        waiting.forEach(request -> refuse(request, reason));
        waiting.clear();
    }

    public List<Answer> drainAnswers() {
        List<Answer> drained = List.copyOf(answers);
        answers.clear();
        return drained;
    }

    private Batch complete(long batch) {
        Batch completed =
                inFlight.filter(it -> it.id() == batch)
                        .orElseThrow(() -> new IllegalStateException("batch " + batch));
        inFlight = Optional.empty();
        return completed;
    }

    private static boolean removesAny(Request request, Mappings durable) {
        return request.changes().stream().anyMatch(it -> !superseded(it, durable).isEmpty());
    }

    private static boolean fits(Request request, int batchSize) {
        return batchSize == 0 || batchSize + request.changes().size() <= MAX_BATCH;
    }

    private static List<Dot> superseded(MappingChange change, Mappings staged) {
        List<Dot> dots = staged.dots(change.key());
        if (dots.isEmpty()) {
            return dots;
        }
        List<Dot> later = later(change, staged);
        if (change.value().isPresent() && !later.isEmpty()) {
            return List.of();
        }
        return dots.stream()
                .filter(dot -> !later.contains(dot))
                .filter(dot -> change.only().map(only -> only.contains(dot)).orElse(true))
                .toList();
    }

    private static boolean puts(MappingChange change, Mappings staged) {
        return change.value().isPresent() && later(change, staged).isEmpty();
    }

    /// The key's writes that are newer than a backdated change; empty if the change is not
    /// backdated. See [MappingChange#asOf].
    private static List<Dot> later(MappingChange change, Mappings staged) {
        Mapping mapping = change.madeMillis().isEmpty() ? null : staged.byKey().get(change.key());
        if (mapping == null) {
            return List.of();
        }
        return mapping.candidates().stream()
                .filter(it -> it.wallMillis() > change.madeMillis().getAsLong())
                .map(Mapping.Candidate::dot)
                .toList();
    }

    private MappingWrite write(long wallMillis, MappingChange change, List<Dot> superseded) {
        if (writer == null) {
            writer = new WriterId(random.nextLong(), random.nextLong());
            counter = 0;
        }
        Dot dot = new Dot(writer, ++counter);
        return change.value().isPresent()
                ? new MappingWrite.Put(
                        dot, wallMillis, change.key(), change.value().get(), superseded)
                : new MappingWrite.Remove(dot, change.key(), superseded);
    }

    /// The room that the limits leave for more mappings.
    public static MappingSpace room(Mappings mappings) {
        return new MappingSpace(
                Limits.MAPPINGS - mappings.size(), Limits.MAPPINGS_BYTES - mappings.bytes());
    }

    /// By how much one request would make the mappings grow. If it changes a key several times,
    /// each put counts.
    public static MappingSpace growth(List<MappingChange> changes, Mappings mappings) {
        Set<Key> put = new HashSet<>();
        Map<Key, Set<Dot>> ended = new HashMap<>();
        long bytes = 0;
        for (MappingChange change : changes) {
            ended.computeIfAbsent(change.key(), _ -> new HashSet<>())
                    .addAll(superseded(change, mappings));
            if (puts(change, mappings)) {
                put.add(change.key());
                bytes += change.bytes();
            }
        }
        long keys = 0;
        for (Map.Entry<Key, Set<Dot>> each : ended.entrySet()) {
            Key key = each.getKey();
            Mapping old = mappings.byKey().get(key);
            List<Mapping.Candidate> values = old == null ? List.of() : old.candidates();
            for (Mapping.Candidate value : values) {
                if (each.getValue().contains(value.dot())) {
                    bytes -= key.name().length() + value.value().length();
                }
            }
            boolean remains = put.contains(key) || values.size() > each.getValue().size();
            keys += (remains ? 1 : 0) - (old == null ? 0 : 1);
        }
        return new MappingSpace(keys, bytes);
    }

    /// Why a request's puts must be refused.
    private Optional<String> refusal(Request request, Mappings staged) {
        List<MappingChange> puts =
                request.changes().stream().filter(change -> change.value().isPresent()).toList();
        if (puts.isEmpty()) {
            return Optional.empty();
        }
        MappingSpace growth = growth(request.changes(), staged);
        Optional<String> full = growth.refusal(room(staged));
        if (full.isPresent()) {
            return full;
        }
        if (writer == null && staged.writerCount() >= Limits.WRITERS) {
            return Optional.of(
                    "too many writers in the mesh (limit: %d)".formatted(Limits.WRITERS));
        }
        return puts.stream()
                .map(change -> change.value().get().length())
                .filter(length -> length > Limits.VALUE_BYTES)
                .findFirst()
                .map(length ->
                        "value: %d bytes (expected: <= %d)".formatted(length, Limits.VALUE_BYTES));
    }

    private void answer(Batch batch, WriteOutcome outcome) {
        batch.tickets().stream().distinct().forEach(it -> answers.add(new Answer(it, outcome)));
    }

    private void refuse(Request request, String reason) {
        answers.add(new Answer(request.ticket(), new WriteOutcome.Refused(reason)));
    }
}
