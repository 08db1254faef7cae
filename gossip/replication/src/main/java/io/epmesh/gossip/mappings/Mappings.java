package io.epmesh.gossip.mappings;

import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.Mapping.Candidate;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.status.Difference;
import io.epmesh.gossip.wire.Arrival;
import io.epmesh.gossip.wire.Fingerprint;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.gossip.wire.Message.LiveWrite;
import io.epmesh.gossip.wire.Message.VersionVectorEntry;
import io.epmesh.gossip.wire.Message.WriterState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.TreePMap;

/// All mappings: an observed-remove map without tombstones. Immutable and thread-safe.
///
/// A put is a dot (writer, counter). A later write of the same key supersedes the dots that its
/// writer saw. Writes are applied without gaps, so one counter says what is known of a writer: a
/// dot at or below it that is not live was superseded for good. A dot that is superseded before it
/// arrives waits in the writer's doomed set, above the counter, and never becomes live.
///
/// After "An optimized conflict-free replicated set" (Bieniusa, Zawirski, Preguiça, Shapiro,
/// Baquero, Balegas, Duarte; 2012), with a contiguous version vector, and the doomed set for
/// removals that overtake their puts.
public final class Mappings {
    public static final Mappings EMPTY =
            new Mappings(
                    HashTreePMap.<WriterId, Writer>empty(),
                    HashTreePMap.<Key, Mapping>empty(),
                    0,
                    0);

    private final PMap<WriterId, Writer> writers;
    private final PMap<Key, Mapping> byKey;
    private final long fingerprint;
    private final long bytes;

    private Mappings(
            PMap<WriterId, Writer> writers,
            PMap<Key, Mapping> byKey,
            long fingerprint,
            long bytes) {
        this.writers = writers;
        this.byKey = byKey;
        this.fingerprint = fingerprint;
        this.bytes = bytes;
    }

    /// What is known of one writer.
    ///
    /// Invariants: counters of `live` are in 1..counter, those of `doomed` above it; `sum` adds up
    /// the fingerprints of both.
    private record Writer(
            WriterId id, long counter, PMap<Long, LiveWrite> live, PSet<Long> doomed, long sum) {
        static Writer unknown(WriterId id) {
            return new Writer(
                    id, 0, TreePMap.<Long, LiveWrite>empty(), HashTreePSet.<Long>empty(), 0);
        }

        long hash() {
            return sum + Fingerprint.of(new FieldWriter().put(id).i64(counter));
        }

        Writer at(long counter) {
            return new Writer(id, counter, live, doomed, sum);
        }

        Writer plus(LiveWrite write) {
            return new Writer(
                    id,
                    counter,
                    live.plus(write.counter(), write),
                    doomed,
                    sum + fingerprint(write));
        }

        Writer minus(LiveWrite write) {
            return new Writer(
                    id, counter, live.minus(write.counter()), doomed, sum - fingerprint(write));
        }

        Writer doom(long dot) {
            return doomed.contains(dot)
                    ? this
                    : new Writer(id, counter, live, doomed.plus(dot), sum + fingerprint(dot));
        }

        Writer undoom(long dot) {
            return doomed.contains(dot)
                    ? new Writer(id, counter, live, doomed.minus(dot), sum - fingerprint(dot))
                    : this;
        }

        WriterState state() {
            return new WriterState(id, counter, List.copyOf(live.values()), List.copyOf(doomed));
        }

        private long fingerprint(LiveWrite write) {
            return Fingerprint.of(
                    new FieldWriter()
                            .put(id)
                            .i64(write.counter())
                            .put(write.key())
                            .i64(write.wallMillis())
                            .bytes(write.value()));
        }

        private long fingerprint(long dot) {
            return Fingerprint.of(new FieldWriter().put(id).i64(dot).u8(2));
        }
    }

    int size() {
        return byKey.size();
    }

    public int writerCount() {
        return writers.size();
    }

    public PMap<Key, Mapping> byKey() {
        return byKey;
    }

    /// Size of the keys and values of all live writes.
    long bytes() {
        return bytes;
    }

    /// A hash of the whole state, which is equal on peers that have converged.
    public long fingerprint() {
        return fingerprint;
    }

    /// The version vector: the number of known writes of each writer. There are no gaps, so the
    /// number identifies these writes.
    public Map<WriterId, Long> counters() {
        Map<WriterId, Long> counters = new HashMap<>();
        writers.values().forEach(writer -> counters.put(writer.id(), writer.counter()));
        return Map.copyOf(counters);
    }

    long counter(WriterId writer) {
        return writer(writer).counter();
    }

    /// Applies writes, each of which is the next one of its writer.
    ///
    /// @param changed is given each key that changes
    public Mappings apply(List<MappingWrite> writes, Consumer<Key> changed) {
        Change change = new Change(this, changed);
        for (MappingWrite write : writes) {
            if (change.offer(write) != Arrival.APPLIED) {
                throw new IllegalStateException(
                        "write %s (expected: the next of its writer)".formatted(write.dot()));
            }
        }
        return change.result();
    }

    /// Applies those writes that are the next ones of their writers, and skips the others.
    ///
    /// @param outcomes is told what happened to each write
    Mappings take(
            List<MappingWrite> writes,
            Consumer<Key> changed,
            BiConsumer<MappingWrite, Arrival> outcomes) {
        Change change = new Change(this, changed);
        writes.forEach(write -> outcomes.accept(write, change.offer(write)));
        return change.result();
    }

    /// Merges another peer's state of some writers at one moment.
    public Mappings merge(List<WriterState> states, Consumer<Key> changed) {
        Change change = new Change(this, changed);
        for (WriterState state : states) {
            change.merge(state);
        }
        return change.result();
    }

    /// The dots under `key` now, which its next write supersedes.
    List<Dot> dots(Key key) {
        Mapping mapping = byKey.get(key);
        return mapping == null
                ? List.of()
                : mapping.candidates().stream()
                        .map(Candidate::dot)
                        .limit(Limits.SUPERSEDED)
                        .toList();
    }

    public List<VersionVectorEntry> versionVector() {
        List<VersionVectorEntry> versionVector = new ArrayList<>(writers.size());
        for (Writer writer : writers.values()) {
            versionVector.add(new VersionVectorEntry(writer.id(), writer.counter(), writer.hash()));
        }
        return versionVector;
    }

    /// The states of the writers that differ from, or are missing in, another peer's version
    /// vector.
    public List<WriterState> updatesFor(List<VersionVectorEntry> versionVector) {
        Map<WriterId, Long> theirs = new HashMap<>();
        versionVector.forEach(entry -> theirs.put(entry.writer(), entry.hash()));
        List<WriterState> updates = new ArrayList<>();
        for (Writer writer : writers.values()) {
            Long hash = theirs.get(writer.id());
            if (hash == null || hash != writer.hash()) {
                updates.add(writer.state());
            }
        }
        return updates;
    }

    /// Whether the peer that sent this version vector may know something that this peer does not.
    public boolean mayLearnFrom(List<VersionVectorEntry> versionVector) {
        return versionVector.stream()
                .anyMatch(entry -> writer(entry.writer()).hash() != entry.hash());
    }

    /// How another peer's mappings differ from these. Writers with the same counter may still
    /// differ in their doomed sets.
    public Difference difference(List<VersionVectorEntry> versionVector) {
        Map<WriterId, Long> theirs = new HashMap<>();
        versionVector.forEach(entry -> theirs.put(entry.writer(), entry.counter()));
        long missing = 0;
        for (Writer writer : writers.values()) {
            missing += Math.max(0, writer.counter() - theirs.getOrDefault(writer.id(), 0L));
        }
        long ahead = 0;
        for (Map.Entry<WriterId, Long> their : theirs.entrySet()) {
            ahead += Math.max(0, their.getValue() - counter(their.getKey()));
        }
        return new Difference(Optional.empty(), missing, ahead);
    }

    /// The state of all writers, for a rewrite of the journal.
    public List<WriterState> states() {
        return writers.values().stream().map(Writer::state).toList();
    }

    private Writer writer(WriterId id) {
        Writer writer = writers.get(id);
        return writer == null ? Writer.unknown(id) : writer;
    }

    /// Builds the next version of the map. Confined to one call.
    private static final class Change {
        private final Mappings before;
        private final Consumer<Key> changed;
        private final Set<WriterId> touched = new HashSet<>();
        private PMap<WriterId, Writer> writers;
        private PMap<Key, Mapping> byKey;
        private long bytes;

        Change(Mappings before, Consumer<Key> changed) {
            this.before = before;
            this.changed = changed;
            this.writers = before.writers;
            this.byKey = before.byKey;
            this.bytes = before.bytes;
        }

        /// Applies a write if it is the next one of its writer.
        Arrival offer(MappingWrite write) {
            long counter = write.dot().counter();
            Writer writer = writer(write.dot().writer());
            if (counter != writer.counter() + 1) {
                return counter <= writer.counter() ? Arrival.KNOWN : Arrival.GAP;
            }
            boolean doomed = writer.doomed().contains(counter);
            put(writer.at(counter).undoom(counter));
            if (write instanceof MappingWrite.Put put && !doomed) {
                add(writer.id(), new LiveWrite(counter, put.wallMillis(), put.key(), put.value()));
            }
            write.superseded().forEach(this::supersede);
            return Arrival.APPLIED;
        }

        private void supersede(Dot dot) {
            Writer writer = writer(dot.writer());
            if (dot.counter() > writer.counter()) {
                put(writer.doom(dot.counter()));
            } else {
                drop(writer.id(), dot.counter());
            }
        }

        void merge(WriterState theirs) {
            Writer ours = writer(theirs.writer());
            long[] theirLive =
                    theirs.live().stream().mapToLong(LiveWrite::counter).sorted().toArray();
            Set<Long> theirDoomed = Set.copyOf(theirs.doomed());
            for (LiveWrite write : ours.live().values()) {
                boolean superseded =
                        write.counter() <= theirs.counter()
                                ? Arrays.binarySearch(theirLive, write.counter()) < 0
                                : theirDoomed.contains(write.counter());
                if (superseded) {
                    drop(ours.id(), write.counter());
                }
            }
            for (LiveWrite write : theirs.live()) {
                if (write.counter() > ours.counter() && !ours.doomed().contains(write.counter())) {
                    add(ours.id(), write);
                }
            }
            Writer merged = writer(ours.id()).at(Math.max(ours.counter(), theirs.counter()));
            for (long dot : theirDoomed) {
                merged = merged.doom(dot);
            }
            for (long dot : merged.doomed()) {
                merged = dot <= merged.counter() ? merged.undoom(dot) : merged;
            }
            put(merged);
        }

        Mappings result() {
            long fingerprint = before.fingerprint;
            for (WriterId id : touched) {
                Writer previous = before.writers.get(id);
                fingerprint += writer(id).hash() - (previous == null ? 0 : previous.hash());
            }
            return new Mappings(writers, byKey, fingerprint, bytes);
        }

        private void add(WriterId id, LiveWrite write) {
            put(writer(id).plus(write));
            bytes += write.bytes();
            Dot dot = new Dot(id, write.counter());
            Candidate candidate = new Candidate(dot, write.wallMillis(), write.value());
            Mapping mapping = byKey.get(write.key());
            byKey =
                    byKey.plus(
                            write.key(),
                            mapping == null
                                    ? new Mapping(write.key(), List.of(candidate))
                                    : mapping.with(candidate));
            changed.accept(write.key());
        }

        private void drop(WriterId id, long counter) {
            LiveWrite write = writer(id).live().get(counter);
            if (write == null) {
                return; // already superseded
            }
            put(writer(id).minus(write));
            bytes -= write.bytes();
            Mapping mapping = byKey.get(write.key());
            if (mapping == null) {
                throw new IllegalStateException("live write %s under no key".formatted(write));
            }
            List<Candidate> remaining = mapping.without(new Dot(id, counter));
            byKey =
                    remaining.isEmpty()
                            ? byKey.minus(write.key())
                            : byKey.plus(write.key(), new Mapping(write.key(), remaining));
            changed.accept(write.key());
        }

        private Writer writer(WriterId id) {
            Writer writer = writers.get(id);
            return writer == null ? Writer.unknown(id) : writer;
        }

        private void put(Writer writer) {
            touched.add(writer.id());
            writers = writers.plus(writer.id(), writer);
        }
    }
}
