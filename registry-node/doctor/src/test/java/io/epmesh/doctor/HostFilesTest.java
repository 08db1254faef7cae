package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.addon.tls.MeshKeys;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.gossip.transport.MeshKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostFilesTest {
    @TempDir private Path data;

    @Test
    void run_othersCanReadTheNodesKey_isWrong() throws Exception {
        MeshKey.create(data.resolve("mesh.pem"));
        MeshKeys.certify(data, "h1");
        assertThat(results(Optional.empty())).allMatch(CheckResult::isOk);

        Path key = data.resolve("tls/node.pem");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(results(Optional.empty()))
                .filteredOn(it -> !it.isOk())
                .extracting(CheckResult::text)
                .containsExactly(key + " has mode 0644 (expected: 0640)");
    }

    @Test
    void run_groupOfTheTokenCanReadTheKey_isWrong() throws Exception {
        Path key = data.resolve("mesh.pem");
        MeshKey.create(key);
        MeshKeys.certify(data, "h1");
        Path token = Files.writeString(data.resolve("token"), "x".repeat(16));
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r-----"));
        Map<String, String> variables = Map.of("EPMESH_OPERATOR_FILE", token.toString());
        assertThat(results(Optional.empty(), variables)).allMatch(CheckResult::isOk);

        Files.setPosixFilePermissions(key, Files.getPosixFilePermissions(token));

        assertThat(results(Optional.empty(), variables))
                .filteredOn(it -> !it.isOk())
                .singleElement()
                .asString()
                .contains("can read both", "chmod 600");
    }

    @Test
    void run_noToken_needsNoHardening() throws Exception {
        assertThat(results(Optional.empty())).noneMatch(CheckResult::isHardening);
    }

    @Tag("integration")
    @ParameterizedTest(name = "peer runs: {0}")
    @ValueSource(booleans = {false, true})
    void run_keyReadableOnlyByRoot_isWrong(boolean runs) throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to chown");
        Optional<String> peer = Optional.of("0".repeat(32)).filter(_ -> runs);
        MeshKey.create(data.resolve("mesh.pem"));
        assertThat(results(peer))
                .filteredOn(it -> it.step().equals("key-file"))
                .singleElement()
                .matches(CheckResult::isOk);

        Files.setAttribute(data, "unix:uid", 65_534);
        assertThat(results(peer))
                .filteredOn(it -> !it.isOk() && it.step().equals("key-file"))
                .singleElement()
                .asString()
                .contains("mesh.pem cannot be read by", "chown");

        Files.setAttribute(data.resolve("mesh.pem"), "unix:uid", 65_534);
        assertThat(results(peer)).noneMatch(it -> !it.isOk() && it.step().equals("key-file"));
    }

    private List<CheckResult> results(Optional<String> peer) throws Exception {
        return results(peer, Map.of());
    }

    private List<CheckResult> results(Optional<String> peer, Map<String, String> variables)
            throws Exception {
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
                        Sources.read(flags, Optional.empty(), variables), HostFacts.read(Map.of()));
        CheckResults results = new CheckResults();
        new HostFiles(configuration, peer, results).run();
        return results.all();
    }
}
