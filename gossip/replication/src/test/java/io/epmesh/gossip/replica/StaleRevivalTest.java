package io.epmesh.gossip.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.MalformedException;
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
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

/// An owner that was partitioned may have unregistered names in the meantime. A heartbeat alone
/// must not revive its old entries, or the removed names would be shown until the new entries
/// arrive. That can take seconds if they must pass through a third peer.
class StaleRevivalTest {
    private static final PeerId SELF = new PeerId(1, 1);
    private static final PeerId OWNER = new PeerId(2, 2);
    private static final PeerId REPORT = new PeerId(3, 3);
    private static final Key GONE = new Key(1, Bytes.utf8("gone"));
    private static final Key KEPT = new Key(1, Bytes.utf8("kept"));
    private static final Bytes V = Bytes.utf8("v");

    private final Replica replica =
            new Replica(SELF, 1, Mappings.EMPTY, new SplittableRandom(1), 0);
    private final List<Packet> sent = new ArrayList<>();
    private final List<Phase> phases = new ArrayList<>();
    private long clock;
    private Snapshot shown = new Snapshot(SELF, HashTreePMap.empty(), HashTreePMap.empty());

    @BeforeEach
    void orphan() {
        receive(
                OWNER,
                10,
                2,
                new OwnerState(
                        peerSummary(2, 10, 2), entries(GONE, KEPT), VerificationResult.NONE));
        receive(REPORT, 1, 1, new Alive());
        while (view().phase() == Phase.LIVING) {
            clock += Membership.PERIOD_NANOS;
            replica.tick(clock, clock);
            step();
        }
        // triggers the pull of the reporter's entries before the tests
        receive(REPORT, 1, 1, new Alive());
        sent.clear();
        phases.clear();
    }

    @Test
    void heartbeat_reportedByAPeerWithNewerEntries_revivesOnlyWhenTheyAreHere() {
        receive(REPORT, 2, 1, new Report(List.of(peerSummary(3, 20, 3))));
        assertThat(phases).doesNotContain(Phase.LIVING);
        assertThat(pullsFrom(REPORT)).as("pulls from the reporter").hasSize(1);
        receive(
                REPORT,
                3,
                1,
                new OwnerState(peerSummary(3, 20, 3), entries(KEPT), VerificationResult.NONE));
        assertThat(view().phase()).isEqualTo(Phase.LIVING);
        assertThat(view().entries()).containsOnlyKeys(KEPT);
    }

    @Test
    void heartbeat_reportedByAPeerThatIsBehind_doesNotRevive() {
        receive(REPORT, 2, 1, new Report(List.of(peerSummary(2, 20, 3))));
        assertThat(phases).doesNotContain(Phase.LIVING);
    }

    @Test
    void heartbeat_reportedWithTheEntriesHeld_revives() {
        receive(REPORT, 2, 1, new Report(List.of(peerSummary(2, 20, 2))));
        assertThat(view().phase()).isEqualTo(Phase.LIVING);
    }

    @Test
    void heartbeat_fromTheOwner_revivesOnlyAfterItsNewestEntriesArrive() {
        receive(OWNER, 20, 3, new Alive());
        assertThat(phases).doesNotContain(Phase.LIVING);
        assertThat(pullsFrom(OWNER)).hasSize(1);
        receive(OWNER, 21, 3, new Message.OwnerDelta(1, 2, 3, Map.of(), List.of(GONE)));
        assertThat(view().phase()).isEqualTo(Phase.LIVING);
        assertThat(view().entries()).containsOnlyKeys(KEPT);
    }

    private List<OwnersPull> pullsFrom(PeerId holder) {
        List<OwnersPull> pulls = new ArrayList<>();
        for (Packet packet : sent) {
            if (packet instanceof Packet.To to
                    && to.peer().equals(holder)
                    && decode(to.bytes()) instanceof OwnersPull pull
                    && pull.summaries().getFirst().owner().equals(OWNER)) {
                pulls.add(pull);
            }
        }
        return pulls;
    }

    private static Message decode(Bytes bytes) {
        try {
            return MessageCodec.decode(bytes.toArray()).message();
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    private static Map<Key, Bytes> entries(Key... keys) {
        Map<Key, Bytes> entries = new HashMap<>();
        for (Key key : keys) {
            entries.put(key, V);
        }
        return entries;
    }

    private static PeerSummary peerSummary(long held, long heartbeat, long announced) {
        return new PeerSummary(
                OWNER,
                new StateVersion(1, held),
                Set.of(),
                new Heartbeat(1, heartbeat),
                announced,
                0,
                VerificationResult.NONE);
    }

    private void receive(PeerId sender, long heartbeat, long version, Message message) {
        Header header = new Header(sender, new Heartbeat(1, heartbeat), version);
        replica.received(MessageCodec.encode(header, message), clock);
        step();
    }

    private void step() {
        Ready ready = replica.ready();
        sent.addAll(ready.packets());
        ready.publication()
                .ifPresent(publication -> {
                    shown = publication.snapshot();
                    phases.add(view().phase());
                });
    }

    private OwnerView view() {
        return requireNonNull(shown.owners().get(OWNER));
    }
}
