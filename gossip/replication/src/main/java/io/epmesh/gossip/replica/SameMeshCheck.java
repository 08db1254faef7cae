package io.epmesh.gossip.replica;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.mappings.MappingReplica;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.MemberSummary;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.Standing;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Message.VersionVectorEntry;
import io.epmesh.gossip.wire.Outbox;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Finds out, after this peer's key was replaced, whether its mesh has changed the key, or its host
/// has moved to another mesh. Owned by the gossip thread.
///
/// Until that is known, the replica reads only the messages of the peers that it knew before. So no
/// other peer becomes a member, or gets a mapping. The check sends each peer that it hears from the
/// request of a status query. That peer answers with its digest, its members and its version
/// vector. The first answer decides, by the first row that matches:
///
/// ```
/// the other peer                                            this peer's data
/// was known before, or knows one of the same writers        stays
/// has a new key too                                         stays on one of the two, see Rank
/// has mappings                                              is set aside, unless this peer is a
///                                                           seed and the other one is alone
/// is alone, or lists a peer that was known before           stays
/// is in a mesh without mappings                             stays only if this peer is a seed
/// ```
///
/// A single peer that comes to a seed joins the seed's mesh, whatever it has written before. A seed
/// also keeps its data in the last row, because new hosts may meet each other just before they
/// reach it.
public final class SameMeshCheck {
    public enum Verdict {
        /// This peer's data belongs to the mesh that it has met.
        SAME_MESH,
        /// This peer must stop, and set its data aside.
        OTHER_MESH
    }

    private enum State {
        /// The key has not been replaced, or the verdict was [Verdict#SAME_MESH].
        OPEN,
        /// Connections with the previous key may still be open, so an answer would prove nothing.
        CHANGING_KEY,
        ASKING,
        /// The verdict was [Verdict#OTHER_MESH].
        CLOSED
    }

    /// Orders two peers of different meshes that both have a new key, so that both come to the same
    /// result. The first keeps its data. A lower incarnation has usually been running for longer.
    private record Rank(boolean isEmpty, Standing standing, long incarnation, PeerId peer) {
        static final Comparator<Rank> ORDER =
                Comparator.comparing(Rank::isEmpty)
                        .thenComparing(Rank::standing)
                        .thenComparingLong(Rank::incarnation)
                        .thenComparing(Rank::peer);
    }

    private final Supplier<Header> self;
    private final MappingReplica mappings;
    private final AntiEntropy antiEntropy;
    private final Outbox outbox;

    private final Map<PeerId, Long> askedAt = new HashMap<>();

    /// The fingerprint of the mappings of each peer that has answered under the new key.
    private final Map<PeerId, Long> answers = new HashMap<>();

    /// The peers with mappings that have listed only unknown writers, and only unknown members. A
    /// seed needs both answers, which arrive in separate messages.
    private final Set<PeerId> withUnknownWriters = new HashSet<>();

    private final Set<PeerId> withUnknownMembers = new HashSet<>();

    private State state = State.OPEN;
    private Set<PeerId> known = Set.of();
    private BooleanSupplier isSeed = () -> false;

    /// When the state became `ASKING`. Each request has its time as its nonce.
    private long askingSince;

    private Optional<Verdict> unreported = Optional.empty();

    SameMeshCheck(
            Supplier<Header> self,
            MappingReplica mappings,
            AntiEntropy antiEntropy,
            Outbox outbox) {
        this.self = self;
        this.mappings = mappings;
        this.antiEntropy = antiEntropy;
        this.outbox = outbox;
    }

    /// Begins the check. Call this before any message arrives under the new key.
    ///
    /// @param known the peers that were met under the previous key
    /// @param isSeed whether the `join` setting names this peer, or no other
    public void begin(Set<PeerId> known, BooleanSupplier isSeed) {
        if (state != State.CLOSED) {
            this.known = Set.copyOf(known);
            this.isSeed = isSeed;
            state = State.CHANGING_KEY;
            unreported = Optional.empty();
            askedAt.clear();
            answers.clear();
            withUnknownWriters.clear();
            withUnknownMembers.clear();
        }
    }

    /// Messages that are sent from now on reach only holders of the new key.
    public void keyInUse(long now) {
        if (state == State.CHANGING_KEY) {
            state = State.ASKING;
            askingSince = now;
        }
    }

    /// Ends the check without a verdict, because the previous key is back.
    public void cancel() {
        if (state != State.CLOSED) {
            state = State.OPEN;
        }
    }

    /// Returns a new verdict, once.
    public Optional<Verdict> drainVerdict() {
        Optional<Verdict> verdict = unreported;
        unreported = Optional.empty();
        return verdict;
    }

    /// Whether the replica may read the messages of a peer.
    boolean admits(PeerId sender) {
        return switch (state) {
            case OPEN -> true;
            case CHANGING_KEY, ASKING -> known.contains(sender) || isSelf(sender);
            case CLOSED -> false;
        };
    }

    /// Looks for an answer in a whole message, and asks its sender for one.
    void heard(Header sender, Message message, long now) {
        if (state != State.ASKING || isSelf(sender.sender())) {
            return;
        }
        if (message instanceof Bundle bundle) {
            bundle.messages().forEach(each -> heard(sender, each, now));
            return;
        }
        unreported =
                switch (message) {
                    case Summary summary -> summary(sender.sender(), summary);
                    case MappingsPull pull -> writers(sender, pull);
                    case OwnersPull pull -> members(sender.sender(), pull);
                    default -> Optional.empty();
                };
        if (unreported.isPresent()) {
            state = unreported.get() == Verdict.SAME_MESH ? State.OPEN : State.CLOSED;
        } else {
            ask(sender.sender(), now);
        }
    }

    private void ask(PeerId peer, long now) {
        Long last = askedAt.get(peer);
        if (last == null || now - last >= Owner.PULL_NANOS) {
            askedAt.put(peer, now);
            outbox.send(
                    peer,
                    new Summary(true, antiEntropy.digest(), Optional.of(now), Optional.empty()));
        }
    }

    private Optional<Verdict> summary(PeerId sender, Summary summary) {
        if (summary.answerWanted()) {
            if (summary.nonce().isPresent() && !admits(sender)) { // it may have a new key too
                outbox.send(
                        sender,
                        new MappingsPull(false, mappings.now().versionVector(), standing()));
            }
            return Optional.empty();
        }
        if (summary.nonce().filter(asked -> asked - askingSince >= 0).isEmpty()) {
            return Optional.empty();
        }
        long theirs = summary.digest().mappings();
        answers.put(sender, theirs);
        boolean hasSameMappings = theirs == mappings.now().fingerprint() && !isEmpty(theirs);
        return known.contains(sender) || hasSameMappings
                ? Optional.of(Verdict.SAME_MESH)
                : Optional.empty();
    }

    private Optional<Verdict> writers(Header sender, MappingsPull pull) {
        List<VersionVectorEntry> theirs = pull.summaries();
        boolean hasNewKey = pull.standing() != Standing.MEMBER;
        if (!hasNewKey && (theirs.isEmpty() || !answers.containsKey(sender.sender()))) {
            return Optional.empty();
        }
        Set<WriterId> ours = mappings.now().counters().keySet();
        if (known.contains(sender.sender())
                || theirs.stream().anyMatch(it -> ours.contains(it.writer()))) {
            return Optional.of(Verdict.SAME_MESH);
        }
        if (!hasNewKey && isSeed.getAsBoolean()) {
            withUnknownWriters.add(sender.sender());
            return otherMeshIfAllIsUnknown(sender.sender());
        }
        Rank own = rank(self.get(), ours.isEmpty(), standing());
        Rank other = rank(sender, theirs.isEmpty(), pull.standing());
        return verdict(hasNewKey && Rank.ORDER.compare(own, other) < 0);
    }

    private Optional<Verdict> members(PeerId sender, OwnersPull pull) {
        Long theirs = answers.get(sender);
        if (!pull.all() || theirs == null || (!isEmpty(theirs) && !isSeed.getAsBoolean())) {
            return Optional.empty();
        }
        List<PeerId> others =
                pull.summaries().stream()
                        .filter(it -> !it.stateVersion().isLeft())
                        .map(MemberSummary::owner)
                        .filter(it -> !it.equals(sender) && !isSelf(it))
                        .toList();
        if (others.isEmpty() || others.stream().anyMatch(known::contains)) {
            return Optional.of(Verdict.SAME_MESH);
        }
        if (isEmpty(theirs)) {
            return verdict(isSeed.getAsBoolean());
        }
        withUnknownMembers.add(sender);
        return otherMeshIfAllIsUnknown(sender);
    }

    private Optional<Verdict> otherMeshIfAllIsUnknown(PeerId peer) {
        return withUnknownWriters.contains(peer) && withUnknownMembers.contains(peer)
                ? Optional.of(Verdict.OTHER_MESH)
                : Optional.empty();
    }

    private Standing standing() {
        return isSeed.getAsBoolean() ? Standing.SEED_WITH_NEW_KEY : Standing.NEW_KEY;
    }

    private boolean isSelf(PeerId peer) {
        return peer.equals(self.get().sender());
    }

    private static Rank rank(Header peer, boolean isEmpty, Standing standing) {
        return new Rank(isEmpty, standing, peer.heartbeat().incarnation(), peer.sender());
    }

    private static boolean isEmpty(long fingerprint) {
        return fingerprint == Mappings.EMPTY.fingerprint();
    }

    private static Optional<Verdict> verdict(boolean isSameMesh) {
        return Optional.of(isSameMesh ? Verdict.SAME_MESH : Verdict.OTHER_MESH);
    }
}
