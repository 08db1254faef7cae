package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.Endpoint.Outage;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests whether the peer on h1 offers a stream (a resumable connection) to `x@h2`.
class StreamEligibilityTest {
    private static final InetSocketAddress ADDRESS = new InetSocketAddress("127.0.0.2", 4372);
    private static final Target TRUNK = new Target.ViaTrunk(ADDRESS);
    private static final Target OWN_PORT = new Target.Direct(List.of(ADDRESS));
    private static final PublishedNode ORDINARY = MeshState.verified("x@h2", 9100);
    private static final Optional<Treatment> NO_RULE = Optional.of(Treatment.OPEN);

    private final MeshState mesh = new MeshState();

    StreamEligibilityTest() {
        mesh.describe(1, "127.0.0.1", "h1");
        mesh.describe(
                2,
                new PeerDescription(
                                4369, "1", "127.0.0.2:4370", List.of("h2"), List.of("127.0.0.2"))
                        .toBuilder().relayPort(4372).build());
    }

    @Test
    void obstacle_namesWhatIsMissing() {
        assertThat(at(OWN_PORT).obstacle()).contains(NotResumableReason.TARGET_NOT_REGISTERED);
        mesh.register(2, ORDINARY);
        assertThat(at(TRUNK).obstacle()).contains(NotResumableReason.TARGET_WITHOUT_PORT);
        mesh.register(2, withStreams(ORDINARY));
        assertThat(at(TRUNK).obstacle()).isEmpty();
        assertThat(at(OWN_PORT).obstacle()).contains(NotResumableReason.TARGET_IN_OTHER_NETWORK);
        mesh.describe(2, "127.0.0.2", "h2");
        assertThat(at(OWN_PORT).obstacle()).contains(NotResumableReason.TARGET_WITHOUT_RELAY);
    }

    @Test
    void outage_peerIsDown_isDirectOnlyWithoutRuleOrTrunk() {
        mesh.register(2, withStreams(ORDINARY));
        mesh.phase(2, Phase.ORPHANED);

        assertThat(at(OWN_PORT).outage(NO_RULE)).isEqualTo(Outage.THEN_DIRECT);
        assertThat(at(OWN_PORT).outage(Optional.of(Treatment.RESET))).isEqualTo(Outage.THEN_RELAY);
        assertThat(at(OWN_PORT).outage(Optional.empty())).isEqualTo(Outage.THEN_RELAY);
        assertThat(at(TRUNK).outage(NO_RULE)).isEqualTo(Outage.THEN_RELAY);
    }

    @Test
    void outage_nodeWithoutStreams_isAwaitedOnlyWhileItIsAdopted() {
        mesh.register(2, MeshState.adopted(ORDINARY));
        assertThat(at(TRUNK).outage(NO_RULE)).isEqualTo(Outage.THEN_RELAY);

        mesh.register(2, ORDINARY);
        mesh.phase(2, Phase.ORPHANED);
        assertThat(at(OWN_PORT).outage(NO_RULE)).isEqualTo(Outage.NONE);
    }

    @Test
    void adoptedNode_isAwaitedOnlyByItsOwnPeer() {
        mesh.register(2, MeshState.adopted(ORDINARY));

        assertThat(at(OWN_PORT).isAwaitedHere()).isFalse();
        assertThat(
                        new StreamEligibility(FullName.parse("x@h2"), OWN_PORT, mesh.table(2))
                                .isAwaitedHere())
                .isTrue();
    }

    private StreamEligibility at(Target place) {
        return new StreamEligibility(FullName.parse("x@h2"), place, mesh.table(1));
    }

    private static PublishedNode withStreams(PublishedNode node) {
        return MeshState.with(node, PublishedNode.Flag.TAKES_STREAMS);
    }
}
