package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import java.util.List;
import org.jgroups.Address;
import org.junit.jupiter.api.Test;

class GroupTest {
    private static final PeerId PEER = new PeerId(1, 1);

    private final Address first = MemberAddress.newAddress(PEER, 1);
    private final Address second = MemberAddress.newAddress(PEER, 2);
    private final Group group = new Group();

    @Test
    void peer_dropsOutOfTheView_keepsItsAddressAndIsSuspectUntilItSpeaks() {
        group.install(List.of(first));

        assertThat(group.install(List.of())).extracting(MemberAddress::peer).containsExactly(PEER);
        assertThat(group.find(PEER)).contains(first);
        assertThat(group.isUnreachable(PEER)).isTrue();

        group.heard(MemberAddress.at(first).orElseThrow());
        assertThat(group.isUnreachable(PEER)).isFalse();
    }

    @Test
    void oldAddress_ofARestartedPeer_getsNoMessageAndCausesNoSuspicion() {
        group.install(List.of(second, first));

        assertThat(group.find(PEER)).contains(second);
        assertThat(group.suspect(first::equals)).isEmpty();
        assertThat(group.install(List.of(second))).isEmpty();
        assertThat(group.isUnreachable(PEER)).isFalse();
    }

    @Test
    void original_ofAClone_canBeAnsweredAndTakesOverWhenTheCloneEnds() {
        group.install(List.of(second, first));
        assertThat(group.find(PEER, 1)).contains(first);

        group.install(List.of(first));
        group.heard(MemberAddress.at(first).orElseThrow());
        assertThat(group.find(PEER)).contains(first);
    }
}
