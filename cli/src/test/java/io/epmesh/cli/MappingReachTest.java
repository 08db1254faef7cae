package io.epmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.names.FullName;
import io.epmesh.names.PeerEntry;
import io.epmesh.node.config.Setting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MappingReachTest {
    private final Map<String, String> system = Map.of("10.0.0.7", "10.0.0.7", "known", "10.0.0.8");
    private final MappingReach reach =
            new MappingReach(
                    List.of(
                            new Setting("dns", "127.0.0.1:4373", "default"),
                            new Setting("mesh-host", "mesh", "flag")),
                    List.of(
                            new PeerEntry(
                                    "0".repeat(32),
                                    List.of("h2"),
                                    PeerEntry.State.UP,
                                    List.of("10.0.0.2"),
                                    4369,
                                    "10.0.0.2:4370",
                                    "1",
                                    1,
                                    0,
                                    Optional.empty(),
                                    false)),
                    host -> Optional.ofNullable(system.get(host)));

    @ParameterizedTest
    @CsvSource({
        "x@mesh, 10.0.0.9, all nodes",
        "x@h2, 10.0.0.2, all nodes",
        "x@h2, 10.0.0.9, for all others h2 is 10.0.0.2",
        "x@known, 10.0.0.9, for all others known is 10.0.0.8",
        "x@10.0.0.7, 10.0.0.7, unless an epmd at 10.0.0.7",
        "x@h3, 10.0.0.3, lose the connection if the peer stops"
    })
    void remark_saysWhoCanUseIt(String node, String address, String expected) {
        assertThat(reach.limitation(FullName.parse(node), address).orElse("all nodes"))
                .contains(expected);
    }
}
