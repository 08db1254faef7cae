package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// How a peer notices that another one uses its id.
class ForeignSelfTest {
    private static final PeerId SELF = new PeerId(1, 1);
    private static final PeerId OTHER = new PeerId(2, 2);
    private static final Heartbeat OWN = new Heartbeat(5, 1);

    private final Replica replica =
            new Replica(SELF, 5, Mappings.EMPTY, new SplittableRandom(1), 0);

    @Test
    void ownState_echoedBack_isNotAnIdConflict() {
        receive(new Header(SELF, OWN, 1), new Alive());
        told(new StateVersion(5, 1), OWN, 1);
        told(new StateVersion(4, 900), new Heartbeat(4, 900), 900);
        assertThat(replica.ready().identityTaken()).isFalse();
    }

    @Test
    void message_ofALaterVersion_isAnIdConflict() {
        receive(new Header(SELF, OWN, 2), new Alive());
        assertThat(replica.ready().identityTaken()).isTrue();
    }

    @Test
    void message_ofALaterIncarnation_isAnIdConflict() {
        receive(new Header(SELF, new Heartbeat(6, 1), 1), new Alive());
        assertThat(replica.ready().identityTaken()).isTrue();
    }

    /// Two copies of a peer have the same incarnation and state version, so only the heartbeat
    /// tells them apart.
    @Test
    void message_withALaterHeartbeat_isAnIdConflict() {
        receive(new Header(SELF, new Heartbeat(5, 2), 1), new Alive());
        assertThat(replica.ready().identityTaken()).isTrue();
    }

    @Test
    void summary_ofALaterVersion_isAnIdConflict() {
        told(new StateVersion(5, 2), OWN, 1);
        assertThat(replica.ready().identityTaken()).isTrue();
    }

    @Test
    void summary_saysThisPeerHasLeft_meansThatItWasForgotten() {
        told(new StateVersion(4, StateVersion.LEFT), new Heartbeat(4, 1), 1);
        told(new StateVersion(5, 2), OWN, 1);
        assertThat(replica.wasForgotten()).isFalse();

        told(new StateVersion(5, StateVersion.LEFT), OWN, 1);
        assertThat(replica.wasForgotten()).isTrue();
    }

    @Test
    void summary_ofALaterAnnouncement_isAnIdConflict() {
        told(new StateVersion(5, 1), OWN, 2);
        assertThat(replica.ready().identityTaken()).isTrue();
    }

    @Test
    void summary_sayingThisPeerLeft_isAnIdConflict() {
        told(new StateVersion(5, StateVersion.LEFT), OWN, 1);
        assertThat(replica.ready().identityTaken()).isTrue();
    }

    private void told(StateVersion stateVersion, Heartbeat heartbeat, long version) {
        PeerSummary peerSummary =
                new PeerSummary(
                        SELF,
                        stateVersion,
                        Set.of(),
                        heartbeat,
                        version,
                        0,
                        VerificationResult.NONE);
        receive(new Header(OTHER, new Heartbeat(1, 1), 1), new Report(List.of(peerSummary)));
    }

    private void receive(Header header, Message message) {
        replica.received(MessageCodec.encode(header, message), 0);
    }
}
