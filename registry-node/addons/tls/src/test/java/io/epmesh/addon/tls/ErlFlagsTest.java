package io.epmesh.addon.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ErlFlagsTest {
    @Test
    void variables_directoryOfAnotherUser_onlyIfThisUserNamesIt(@TempDir Path data)
            throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "chown needs root");
        MeshKeys.certify(data, "h1");
        Configuration peer =
                Configuration.of(
                        Sources.read(
                                Map.of(ConfigurationKey.DATA_DIR, data.toString()),
                                Optional.empty(),
                                Map.of()),
                        HostFacts.read(Map.of()));
        Path other = data.resolve("other");
        assertThat(ErlFlags.variables(peer, other, false, Map.of())).containsKey("ERL_AFLAGS");

        Files.setAttribute(data.resolve("tls"), "unix:uid", 54_321);
        assertThatThrownBy(() -> ErlFlags.variables(peer, other, false, Map.of()))
                .hasMessageContainingAll("belongs to the user 54321", "EPMESH_DATA_DIR=" + data);
        assertThat(ErlFlags.variables(peer, data, false, Map.of())).containsKey("ERL_AFLAGS");
    }
}
