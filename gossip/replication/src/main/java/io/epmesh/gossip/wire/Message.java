package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.status.Vitals;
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
    record Header(PeerId sender, Heartbeat heartbeat, long version) {
        public StateVersion stateVersion() {
            return new StateVersion(heartbeat.incarnation(), version);
        }
    }

    /// A message without a body, sent for the heartbeat in its header.
    record Alive() implements Message {}

    /// Requests a later heartbeat of `target` than `known`. If the receiver is not the target, this
    /// is an indirect probe.
    record Ping(PeerId target, Heartbeat known) implements Message {}

    /// What the sender knows about other peers.
    record Report(List<PeerSummary> summaries) implements Message {}

    /// The digests of the sender's state.
    ///
    /// @param answerWanted whether the receiver must answer with its own summary
    /// @param digest by section; the receiver ignores sections that it does not know
    /// @param nonce the nonce of a status query, opaque to the receiver and returned with the
    ///   answer
    /// @param vitals the sender's vitals; only in answers
    /// @param probe absent in status queries
    record Summary(
            boolean answerWanted,
            Digest digest,
            Optional<Long> nonce,
            Optional<Vitals> vitals,
            Optional<Probe> probe)
            implements Message {
        /// A probe, or its answer.
        public Summary(boolean answerWanted, Digest digest, Optional<Probe> probe) {
            this(answerWanted, digest, Optional.empty(), Optional.empty(), probe);
        }

        /// The request of a status query, or its answer.
        public Summary(
                boolean answerWanted,
                Digest digest,
                Optional<Long> nonce,
                Optional<Vitals> vitals) {
            this(answerWanted, digest, nonce, vitals, Optional.empty());
        }
    }

    /// The fields that make a [Summary] a failure-detection probe.
    ///
    /// @param number opaque to the receiver, and returned with the answer
    /// @param relies whether the sender wants the receiver as a neighbour, even if they are not
    ///   adjacent on the membership rings
    /// @param seeks whether the probe was sent to an address in search of peers, not to a known
    ///   peer; returned with the answer
    /// @param roundTrip the sender's estimate for the link to the receiver, if that is slow
    record Probe(long number, boolean relies, boolean seeks, RoundTrip roundTrip) {
        /// Creates an answer, or a probe that reports no slow link.
        public Probe(long number, boolean relies, boolean seeks) {
            this(number, relies, seeks, RoundTrip.FAST);
        }
    }

    /// The request of a status query, broadcast for the peers that `origin` does not ask directly.
    record Poll(PeerId origin, long nonce, List<PeerId> asked) implements Message {}

    /// An answer on its way back along the path of its [Poll].
    record PollAnswer(PeerId origin, PeerId knownPeer, Summary summary) implements Message {}

    /// Requests the entries and verifications that are newer than those in the given peer
    /// summaries.
    ///
    /// @param all whether the summaries cover every owner that the sender knows, so that unlisted
    ///   owners are requested too
    /// @param mayPullBack whether the receiver may in turn pull what is newer at the sender
    record OwnersPull(boolean all, boolean mayPullBack, List<PeerSummary> summaries)
            implements Message {}

    /// Changes of the sender's own entries, from the version `base` to `version`.
    record OwnerDelta(
            long incarnation, long base, long version, Map<Key, Bytes> puts, List<Key> removed)
            implements Message {
        /// The version of the entries after these changes.
        public StateVersion stateVersion() {
            return new StateVersion(incarnation, version);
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
    record OwnerState(
            PeerSummary peerSummary,
            Map<Key, Bytes> entries,
            VerificationResult verification,
            Bytes description)
            implements Message {
        public OwnerState(
                PeerSummary peerSummary, Map<Key, Bytes> entries, VerificationResult verification) {
            this(peerSummary, entries, verification, Bytes.EMPTY);
        }
    }

    /// Announces the result of verifying one version of the entries of an owner that is down.
    record VerificationReport(
            PeerId owner, StateVersion stateVersion, VerificationResult verification)
            implements Message {}

    /// Writes of mappings. Those of one writer are in the order of their counters.
    record MappingWrites(List<MappingWrite> writes) implements Message {}

    /// Requests every writer whose state differs at the receiver.
    ///
    /// @param mayPullBack as in [OwnersPull]
    /// @param broughtMillis the time of the sender's [io.epmesh.gossip.BroughtWrites]
    record MappingsPull(boolean mayPullBack, List<VersionVectorEntry> summaries, long broughtMillis)
            implements Message {}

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
    /// @param payload [OwnerDelta], [OwnerState], [MappingWrites] or [VerificationReport]
    record BroadcastUpdate(PeerId origin, Message payload) implements Message {}

    /// Several messages to one peer.
    record Bundle(List<Message> messages) implements Message {}

    /// A message of a type that only newer versions know.
    record Unknown(int type) implements Message {}

    /// A summary of one peer, the owner, as the sender knows it: its versions and liveness, without
    /// its entries.
    ///
    /// @param stateVersion the version of the entries that the sender holds
    /// @param marks the owner's status flags
    /// @param heartbeat the owner's newest heartbeat that the sender knows
    /// @param version of the entries that the owner announced with that heartbeat
    /// @param ageMillis since the owner was last known to be running, capped at 32 bits
    /// @param verification the verification that the sender holds, without its check results
    record PeerSummary(
            PeerId owner,
            StateVersion stateVersion,
            Set<Mark> marks,
            Heartbeat heartbeat,
            long version,
            long ageMillis,
            VerificationResult verification) {
        /// A summary without marks, age or verification, as an owner sends about itself.
        public PeerSummary(PeerId owner, StateVersion stateVersion, Heartbeat heartbeat) {
            this(
                    owner,
                    stateVersion,
                    Set.of(),
                    heartbeat,
                    stateVersion.version(),
                    0,
                    VerificationResult.NONE);
        }

        public boolean is(Mark mark) {
            return marks.contains(mark);
        }

        /// When the owner was last heard, by the receiver's clock.
        public long heardAt(long now) {
            return now - ageMillis * 1_000_000;
        }

        public PeerSummary with(Mark mark) {
            Set<Mark> more = EnumSet.of(mark);
            more.addAll(marks);
            return new PeerSummary(
                    owner, stateVersion, more, heartbeat, version, ageMillis, verification);
        }

        /// The newest state version that the owner announced.
        public StateVersion announced() {
            return new StateVersion(heartbeat.incarnation(), version);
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
    record VersionVectorEntry(WriterId writer, long counter, long hash) {}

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
