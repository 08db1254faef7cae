package io.epmesh.node.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.ConfigurationKey;
import io.epmesh.node.config.HostFacts;
import io.epmesh.node.config.Setting;
import io.epmesh.node.config.Sources;
import io.epmesh.node.local.HostAliases;
import io.epmesh.node.naming.MeshState;
import io.epmesh.node.naming.NameHistory;
import io.epmesh.node.naming.NameTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerDnsTest {
    @Test
    void start_portIsTaken_failsOnlyIfTheOperatorChoseIt(@TempDir Path directory) throws Exception {
        // The first one takes the default port, unless another program has it.
        try (PeerDns _ = start(directory, Map.of());
                PeerDns second = start(directory, Map.of())) {
            assertThat(second.asBound(List.of(new Setting("dns", "127.0.0.1:4373", "default"))))
                    .extracting(Setting::value)
                    .containsExactly("off");
            assertThatThrownBy(
                            () -> start(directory, Map.of(ConfigurationKey.DNS, "127.0.0.1:4373")))
                    .hasMessageContainingAll("dns: cannot listen on 127.0.0.1:4373", "dns = off");
        }
    }

    private static PeerDns start(Path directory, Map<ConfigurationKey, String> flags)
            throws Exception {
        HostFacts facts = new HostFacts(List.of("here"), List.of(), Map.of(), directory);
        NameHistory names = NameHistory.begin(1, NameTable.empty(MeshState.id(1)));
        return new PeerDns(
                Configuration.of(Sources.read(flags, Optional.empty(), Map.of()), facts),
                () -> names,
                () -> true,
                new HostAliases(),
                1,
                _ -> {});
    }
}
