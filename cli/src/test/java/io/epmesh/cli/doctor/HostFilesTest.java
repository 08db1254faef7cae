package io.epmesh.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.ConfigurationKey;
import io.epmesh.node.config.HostFacts;
import io.epmesh.node.config.Sources;
import io.epmesh.node.tls.MeshKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostFilesTest {
    @TempDir private Path data;

    @Test
    void run_othersCanReadTheNodesKey_isWrong() throws Exception {
        MeshKey.create(data.resolve("mesh.pem"));
        MeshKeys.certify(data, "h1");
        assertThat(results()).allMatch(CheckResult::isOk);

        Path key = data.resolve("tls/node.pem");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(results())
                .filteredOn(it -> !it.isOk())
                .extracting(CheckResult::text)
                .containsExactly(key + " has mode 0644 (expected: 0640)");
    }

    private List<CheckResult> results() throws Exception {
        Map<ConfigurationKey, String> flags =
                Map.of(
                        ConfigurationKey.DATA_DIR,
                        data.toString(),
                        ConfigurationKey.KEY_FILE,
                        data + "/mesh.pem",
                        ConfigurationKey.NODE_TLS,
                        "true");
        Configuration configuration =
                Configuration.of(
                        Sources.read(flags, Optional.empty(), Map.of()), HostFacts.read(Map.of()));
        CheckResults results = new CheckResults();
        new HostFiles(configuration, Optional.empty(), results).run();
        return results.all();
    }
}
