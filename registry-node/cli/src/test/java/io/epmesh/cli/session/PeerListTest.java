package io.epmesh.cli.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.cli.command.EndpointArgument;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PeerListTest {
    private static final Map<String, String> DNS =
            Map.of("here.test", "127.0.1.1", "far.test", "192.0.2.1");
    private static final EndpointArgument HERE = peer("here.test");
    private static final EndpointArgument FAR = peer("far.test");
    private static final EndpointArgument UNKNOWN = peer("unknown.test");

    @Test
    void peerAtTheEpmdPort_comesFirst_whateverIsListed() {
        var local = new EndpointArgument(Optional.empty(), Optional.of(4369));
        for (List<EndpointArgument> listed : List.of(List.of(FAR), List.of(FAR, HERE))) {
            PeerList peers =
                    PeerList.ofRunning(listed, 4369, PeerListTest::noDns, _ -> true)
                            .orStopped(PeerListTest::noDns);

            assertThat(peers.ownOrAll()).containsExactly(local);
            assertThat(peers.ownFirst()).startsWith(local, FAR);
        }
    }

    @Test
    void name_thatResolvesToThisHost_hasPriority() {
        PeerList peers = resolved(FAR, UNKNOWN, HERE);

        assertThat(peers.ownOrAll()).containsExactly(HERE);
        assertThat(peers.ownFirst()).containsExactly(HERE, FAR, UNKNOWN);
    }

    @Test
    void list_withoutThisHost_keepsItsOrder() {
        assertThat(resolved(UNKNOWN, FAR).ownOrAll()).containsExactly(UNKNOWN, FAR);
    }

    @Test
    void ownAddress_needsNoResolver() {
        PeerList peers =
                PeerList.ofRunning(
                                List.of(FAR, peer("127.0.0.1")),
                                4369,
                                PeerListTest::noDns,
                                _ -> true)
                        .orStopped(PeerListTest::noDns);

        assertThat(peers.ownOrAll()).containsExactly(peer("127.0.0.1"));
    }

    @Test
    void name_thatCannotBeARunningPeerOfThisHost_isNotResolved() {
        PeerList peers =
                PeerList.ofRunning(List.of(FAR, HERE), 5369, PeerListTest::noDns, _ -> false);

        assertThat(peers.ownFirst()).containsExactly(FAR, HERE);
    }

    @Test
    void names_afterThatOfTheRunningPeer_areResolvedOnlyForOtherPorts() {
        var second = new EndpointArgument(Optional.of("here.test"), Optional.of(14369));
        List<String> asked = new ArrayList<>();

        PeerList peers =
                PeerList.ofRunning(
                        List.of(FAR, HERE, UNKNOWN, second),
                        5369,
                        host -> {
                            asked.add(host);
                            return Optional.ofNullable(DNS.get(host));
                        },
                        _ -> true);

        assertThat(asked).containsExactly("far.test", "here.test", "here.test");
        assertThat(peers.ownFirst()).containsExactly(HERE, second, FAR, UNKNOWN);
    }

    private static PeerList resolved(EndpointArgument... peers) {
        return PeerList.ofRunning(List.of(peers), 4369, PeerListTest::noDns, _ -> false)
                .orStopped(host -> Optional.ofNullable(DNS.get(host)));
    }

    private static EndpointArgument peer(String host) {
        return new EndpointArgument(Optional.of(host), Optional.of(4369));
    }

    private static Optional<String> noDns(String host) {
        throw new AssertionError("resolved " + host);
    }
}
