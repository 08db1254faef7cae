package io.epmesh.chaos.scenarios.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.testkit.Cables;
import io.epmesh.testkit.Cut;
import io.epmesh.testkit.PeerHandle;
import io.epmesh.testkit.Remark;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// The handle of the testkit, with a real peer.
final class PeerHandleTest {
    @Test
    void handle_changesTheMesh_andExplainsFailures() throws Exception {
        try (Hosts hosts = Hosts.start(1)) {
            Host host = hosts.host(1);
            Peer.start(host, "relay = all").awaitEpmd();
            PeerHandle handle = host.handle();

            handle.addNode("a@h1", host.address(), 9001);
            handle.addNode("b@h1", "fd00::1", 9002);
            assertThat(handle.names()).containsExactly("a@h1", "b@h1");

            try (Cut cut = handle.cut("a@h1", "b@h1", Cut.Option.ONE_WAY)) {
                assertThat(cut.missed())
                        .containsExactly(new Remark(Remark.Kind.NO_CABLE, "a@h1", "b@h1"));
                assertThat(effects(host)).containsExactly("stall", "open");
            }
            assertThat(effects(host)).isEmpty();
            handle.slow("a@h1", "b@h1", Duration.ofSeconds(1), Duration.ZERO);
            assertThat(effects(host)).containsExactly("slow", "slow");
            handle.slow("a@h1", "b@h1", Duration.ZERO, Duration.ZERO, 12_345);
            assertThat(handle.cables().rules())
                    .extracting(it -> it.highToLow().bytesPerSecond())
                    .containsExactly(OptionalLong.of(12_345));
            handle.fixAll();
            assertThat(effects(host)).isEmpty();

            assertThatRulesEndAlone(handle);

            handle.removeNode("b@h1");
            assertThat(handle.mappings())
                    .containsExactly(new PeerHandle.Mapping("a@h1", host.address(), 9001));

            assertThatIllegalStateException()
                    .isThrownBy(() -> handle.cut("a@h1", "typo@h1"))
                    .withMessageContaining("typo@h1");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> handle.addNode("a@h1", "h1", 70_000))
                    .withMessageContaining("65535");
            assertThatIllegalArgumentException().isThrownBy(() -> handle.removeNode("--help"));
        }
    }

    private static void assertThatRulesEndAlone(PeerHandle handle) {
        Cut delay = handle.slow("*", Duration.ofMillis(20), Duration.ZERO);
        Cut replaced = handle.cut("a@h1", "b@h1");
        Cut cut = handle.cut("a@h1", "b@h1", Cut.Option.RESET);
        Cut partition = handle.partition(List.of("a@h1", "b@h1"));
        replaced.close();
        delay.close();
        assertThat(handle.cables().rules())
                .extracting(Cables.Rule::id)
                .containsExactlyInAnyOrder(cut.id(), partition.id());
        cut.close();
        assertThat(handle.cables().rules())
                .extracting(it -> it.low() + " " + it.high() + " " + it.lowToHigh().kind())
                .containsExactly("a@h1 b@h1 STALL");
        handle.partition(List.of("a@h1,b@h1")).close();
        assertThat(handle.cables().rules()).isEmpty();
    }

    private static List<String> effects(Host host) {
        return host.api("cables").findParents("effect").stream()
                .map(it -> it.path("effect").asString())
                .toList();
    }
}
