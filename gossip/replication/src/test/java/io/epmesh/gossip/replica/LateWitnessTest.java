package io.epmesh.gossip.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

/// A peer learns a later heartbeat of a dead owner from a third peer, and must publish it.
/// Otherwise verifications of the owner's entries would refer to the previous heartbeat and be
/// dropped, so lookups would return that owner's dead nodes for a day.
class LateWitnessTest {
    private static final PeerId SELF = new PeerId(1, 1);
    private static final PeerId OWNER = new PeerId(2, 2);
    private static final PeerId REPORT = new PeerId(3, 3);
    private static final Key NODE = new Key(1, Bytes.utf8("a"));

    private final Replica replica =
            new Replica(SELF, 1, Mappings.EMPTY, new SplittableRandom(1), 0);
    private long clock;
    private Snapshot shown = new Snapshot(SELF, HashTreePMap.empty(), HashTreePMap.empty());

    @Test
    void publishVerification_afterALateHeartbeatReport_isAccepted() {
        StateVersion stateVersion = new StateVersion(1, 2);
        receive(
                OWNER,
                new Heartbeat(1, 10),
                new OwnerState(
                        peerSummary(stateVersion, 10, 0), entries(), VerificationResult.NONE));
        while (view().phase() == Phase.LIVING) {
            clock += Membership.PERIOD_NANOS;
            replica.tick(clock, clock);
            step();
        }
        receive(REPORT, new Heartbeat(1, 1), new Report(List.of(gone(stateVersion, 11))));
        assertThat(view().phase()).isEqualTo(Phase.ORPHANED);

        replica.publishVerification(
                OWNER, view().heartbeat(), HashTreePMap.singleton(NODE, EntryCheckResult.GONE));

        step();
        assertThat(view().checkResults()).containsEntry(NODE, EntryCheckResult.GONE);
    }

    private static Map<Key, Bytes> entries() {
        return Map.of(NODE, Bytes.utf8("value"));
    }

    private static PeerSummary peerSummary(
            StateVersion stateVersion, long heartbeat, long ageMillis) {
        return new PeerSummary(
                OWNER,
                stateVersion,
                Set.of(),
                new Heartbeat(1, heartbeat),
                stateVersion.version(),
                ageMillis,
                VerificationResult.NONE);
    }

    private static PeerSummary gone(StateVersion stateVersion, long heartbeat) {
        return new PeerSummary(
                OWNER,
                stateVersion,
                EnumSet.of(Mark.SUSPECTED),
                new Heartbeat(1, heartbeat),
                stateVersion.version(),
                4_000,
                VerificationResult.NONE);
    }

    private void receive(PeerId sender, Heartbeat heartbeat, Message message) {
        Header header = new Header(sender, heartbeat, 2);
        replica.received(MessageCodec.encode(header, message), clock);
        step();
    }

    private void step() {
        replica.ready().publication().ifPresent(publication -> shown = publication.snapshot());
    }

    private OwnerView view() {
        return requireNonNull(shown.owners().get(OWNER));
    }
}
