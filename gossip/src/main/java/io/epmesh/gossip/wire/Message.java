package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Beat;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.survey.Vitals;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A message between peers. [MessageCodec] has the append-only list of types;
/// `docs/internals/gossip-protocol.md` shows the bytes.
public sealed interface Message {
    /// Identifies the sender. Every message starts with a header, so every message is also a
    /// heartbeat.
    ///
    /// @param version of the sender's newest entries
    /// @param protocolVersion the sender's protocol version
    record Header(PeerId sender, Beat beat, long version, int protocolVersion) {
        /// A header with the current protocol version.
        public Header(PeerId sender, Beat beat, long version) {
            this(sender, beat, version, MessageCodec.VERSION);
        }

        public Stamp stamp() {
            return new Stamp(beat.incarnation(), version);
        }
    }

    /// A message without a body, sent for the heartbeat in its header.
    record Alive() implements Message {}

    /// Requests a later heartbeat of `target` than `known`. If the receiver is not the target, this
    /// is an indirect probe.
    record Ping(PeerId target, Beat known) implements Message {}

    /// What the sender knows about other peers.
    record Report(List<OwnerLine> lines) implements Message {}

    /// The digests of the sender's state.
    ///
    /// @param answerWanted whether the receiver must answer with its own summary
    /// @param digest by section; the receiver ignores sections that it does not know
    /// @param question the nonce of a status query, opaque to the receiver and returned with the
    ///   answer
    /// @param vitals the sender's vitals; only in answers
    /// @param probe absent in status queries, and in messages of earlier releases
    record Summary(
            boolean answerWanted,
            Digest digest,
            Optional<Long> question,
            Optional<Vitals> vitals,
            Optional<Probe> probe)
            implements Message {
        /// A summary with only the digest, which is neither a request nor an answer.
        public Summary(Digest digest) {
            this(false, digest, Optional.empty());
        }

        /// A probe, or its answer.
        public Summary(boolean answerWanted, Digest digest, Optional<Probe> probe) {
            this(answerWanted, digest, Optional.empty(), Optional.empty(), probe);
        }

        /// The request of a status query, or its answer.
        public Summary(
                boolean answerWanted,
                Digest digest,
                Optional<Long> question,
                Optional<Vitals> vitals) {
            this(answerWanted, digest, question, vitals, Optional.empty());
        }
    }

    /// The fields that make a [Summary] a failure-detection probe.
    ///
    /// @param number opaque to the receiver, and returned with the answer
    /// @param relies whether the sender wants the receiver as a neighbour, even if they are not
    ///   adjacent on the membership rings
    /// @param seeks whether the probe was sent to an address in search of peers, not to a known
    ///   member; returned with the answer
    record Probe(long number, boolean relies, boolean seeks) {}

    /// The request of a status query, broadcast for the members that `origin` does not ask
    /// directly.
    record Poll(PeerId origin, long question, List<PeerId> asked) implements Message {}

    /// An answer on its way back along the path of its [Poll].
    record PollAnswer(PeerId origin, PeerId member, Summary summary) implements Message {}

    /// Requests the entries and verifications that are newer than those in the given member
    /// summaries.
    ///
    /// @param all whether the summaries cover every owner that the sender knows, so that unlisted
    ///   owners are requested too
    /// @param mayPullBack whether the receiver may in turn pull what is newer at the sender
    record OwnersPull(boolean all, boolean mayPullBack, List<OwnerLine> lines) implements Message {}

    /// Changes of the sender's own entries, from the version `base` to `version`.
    record OwnerDelta(
            long incarnation, long base, long version, Map<Key, Bytes> puts, List<Key> removed)
            implements Message {
        /// The version of the entries after these changes.
        public Stamp stamp() {
            return new Stamp(incarnation, version);
        }

        /// The keys that are put or removed.
        public Set<Key> keys() {
            Set<Key> keys = new HashSet<>(puts.keySet());
            keys.addAll(removed);
            return keys;
        }
    }

    /// The sender's full state of one owner.
    ///
    /// @param description the entry in which the owner described itself. It is sent only for an
    ///   owner that has left, and is empty if the sender has not kept it
    record OwnerState(OwnerLine line, Map<Key, Bytes> entries, Verdict verdict, Bytes description)
            implements Message {
        public OwnerState(OwnerLine line, Map<Key, Bytes> entries, Verdict verdict) {
            this(line, entries, verdict, Bytes.EMPTY);
        }
    }

    /// Announces the result of verifying one version of the entries of an owner that is down.
    record Judgement(PeerId owner, Stamp stamp, Verdict verdict) implements Message {}

    /// Writes of mappings. Those of one writer are in the order of their counters.
    record MappingWrites(List<MappingWrite> writes) implements Message {}

    /// Requests every writer whose state differs at the receiver.
    ///
    /// @param mayPullBack as in [OwnersPull]
    record MappingsPull(boolean mayPullBack, List<WriterLine> lines) implements Message {}

    /// The sender's full state of some writers, at one moment.
    ///
    /// @param asker the incarnation that sent the pull. Writers that were equal then are left out,
    ///   so a later incarnation, which may have lost some of them, ignores the message
    record MappingsState(long asker, List<WriterState> writers) implements Message {}

    /// A slice of a message too large to be sent in one piece.
    ///
    /// @param stream numbers the sender's split messages
    record Part(long stream, int index, int count, Bytes slice) implements Message {}

    /// A change on its way to all peers. A peer that learns something from it forwards it.
    ///
    /// @param origin the peer that made the change
    /// @param news [OwnerDelta], [OwnerState], [MappingWrites] or [Judgement]
    record News(PeerId origin, Message news) implements Message {}

    /// Several messages to one peer.
    record Bundle(List<Message> messages) implements Message {}

    /// A message of a type that only newer versions know.
    record Unknown(int type) implements Message {}

    /// A summary of one member, the owner, as the sender knows it: its versions and liveness,
    /// without its entries.
    ///
    /// @param stamp the version of the entries that the sender holds
    /// @param marks the owner's status flags
    /// @param beat the owner's newest heartbeat that the sender knows
    /// @param version of the entries that the owner announced with that heartbeat
    /// @param ageMillis since the owner was last known to be running, capped at 32 bits
    /// @param verdict the verification that the sender holds, without its check results
    record OwnerLine(
            PeerId owner,
            Stamp stamp,
            Set<Mark> marks,
            Beat beat,
            long version,
            long ageMillis,
            Verdict verdict) {
        /// A summary without marks, age or verification, as an owner sends about itself.
        public OwnerLine(PeerId owner, Stamp stamp, Beat beat) {
            this(owner, stamp, Set.of(), beat, stamp.version(), 0, Verdict.NONE);
        }

        public boolean is(Mark mark) {
            return marks.contains(mark);
        }

        /// When the owner was last heard, by the receiver's clock.
        public long heardAt(long now) {
            return now - ageMillis * 1_000_000;
        }

        public OwnerLine with(Mark mark) {
            Set<Mark> more = EnumSet.of(mark);
            more.addAll(marks);
            return new OwnerLine(owner, stamp, more, beat, version, ageMillis, verdict);
        }

        /// The newest state version that the owner announced.
        public Stamp announced() {
            return new Stamp(beat.incarnation(), version);
        }
    }

    /// A flag about an owner.
    enum Mark {
        /// The sender has discarded this version of the owner's entries, because they exceed the
        /// limits.
        QUARANTINED(1),
        /// The owner is suspect or dead as of the summary's heartbeat. Only a later heartbeat
        /// refutes that.
        SUSPECTED(2),
        /// The sender is not sure whether the owner is running.
        UNSURE(4),
        /// The owner speaks version 1 of this protocol.
        VERSION_ONE(8),
        /// Only with [#SUSPECTED]: its host refused connections, so most likely the process has
        /// ended.
        REFUSED(16);

        final int bit;

        Mark(int bit) {
            this.bit = bit;
        }
    }

    /// An entry of the sender's version vector: how many writes of one writer it knows, and a hash
    /// of that writer's state.
    record WriterLine(WriterId writer, long counter, long hash) {}

    /// One writer's live mappings.
    ///
    /// @param counter all writes up to it are known
    /// @param live those that no later write has superseded
    /// @param doomed counters above `counter` that a later write has already superseded
    record WriterState(WriterId writer, long counter, List<LiveWrite> live, List<Long> doomed) {
        public WriterState {
            Set<Long> counters = new HashSet<>();
            for (LiveWrite write : live) {
                if (!counters.add(write.counter())) {
                    throw new IllegalArgumentException(
                            "live: %d twice (expected: once)".formatted(write.counter()));
                }
                if (write.counter() > counter) {
                    throw new IllegalArgumentException(
                            "live: %d (expected: <= %d)".formatted(write.counter(), counter));
                }
            }
            for (long dot : doomed) {
                if (dot <= counter) {
                    throw new IllegalArgumentException(
                            "doomed: %d (expected: > %d)".formatted(dot, counter));
                }
            }
        }
    }

    /// A put that was not superseded.
    record LiveWrite(long counter, long wallMillis, Key key, Bytes value) {
        /// Size of the key's name and the value.
        public int bytes() {
            return key.name().length() + value.length();
        }
    }
}
