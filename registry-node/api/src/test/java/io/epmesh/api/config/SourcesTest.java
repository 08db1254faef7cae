package io.epmesh.api.config;

import static io.epmesh.api.config.ConfigurationTest.FACTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests reading the configuration file, its defaults, and the environment.
class SourcesTest {
    @TempDir private Path directory;

    @Test
    void defaults_countOnlyForKeysThatAreNotGiven() throws Exception {
        Configuration configuration =
                read("mesh-read-allow = peers\nremote-access = true\n", "remote-access = false\n");

        assertThat(configuration.epmd().meshReaders().peers()).isTrue();
        assertThat(configuration.epmd().remoteAccess()).isFalse();
        assertThat(configuration.settings())
                .contains(
                        new Setting(
                                "mesh-read-allow",
                                "peers",
                                "file " + directory.resolve("epmesh.conf.defaults:1")));
    }

    @Test
    void defaults_withABadValue_areNamedInTheError() {
        assertThatThrownBy(() -> read("mesh-read-allow = friends\n", ""))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("mesh-read-allow: friends", "epmesh.conf.defaults:1");
    }

    @ParameterizedTest
    @CsvSource({
        "relays, relay",
        "mesh_host, mesh-host",
        "jion, join",
        "EPMD-PORT, epmd-port",
        "--dns, dns",
        "EPMESH_JOIN, join",
        "key, key-file"
    })
    void read_unknownKeyInFile_isRefusedWithItsLine(String key, String meant) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(), Map.of(), "\n" + key + " = module\n"))
                .withMessage(
                        "unknown key '%s' (from file %s:2). Did you mean '%s'?",
                        key, file(), meant);
    }

    @Test
    void read_unknownVariable_isRefused() {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(), Map.of("EPMESH_RELAYS", "all", "OTHER", "x")))
                .withMessageStartingWith("unknown variable 'EPMESH_RELAYS' (from the environment)")
                .withMessageEndingWith("Did you mean 'EPMESH_RELAY'?");
    }

    @ParameterizedTest
    @CsvSource({"PERR, PEER", "KYE, KEY", "JAVA_OPTS, JAVA_OPTIONS", "join, JOIN"})
    void read_misspeltVariable_suggestsNameAndHidesValue(String typed, String meant) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(), Map.of("EPMESH_" + typed, "Zq81")))
                .withMessageEndingWith("Did you mean 'EPMESH_%s'?", meant)
                .withMessageNotContaining("Zq81");
    }

    @Test
    void read_keyTwiceInFile_namesBothLines() {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(), Map.of(), "http = off\n#\nhttp = off\n"))
                .withMessage(
                        "http: given twice (expected: once; from file %s:1 and file %s:3)",
                        file(), file());
    }

    @Test
    void read_lineWithoutEquals_isRefused() {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(), Map.of(), "http off\n"))
                .withMessage("'http off' (expected: key = value; from file %s:1)", file());
    }

    @Test
    void read_fileMissing_isRefused() {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> Sources.read(Map.of(), Optional.of(file()), Map.of()))
                .withMessage("configuration file %s: no such file (from flag --config)", file());
    }

    private Path file() {
        return directory.resolve("epmesh.conf");
    }

    private Configuration of(Map<ConfigurationKey, String> flags, Map<String, String> environment)
            throws ConfigurationException {
        return Configuration.of(Sources.read(flags, Optional.empty(), environment), FACTS);
    }

    private Configuration of(
            Map<ConfigurationKey, String> flags, Map<String, String> environment, String file)
            throws Exception {
        Files.writeString(file(), file.lines().collect(Collectors.joining("\n")));
        return Configuration.of(Sources.read(flags, Optional.of(file()), environment), FACTS);
    }

    private Configuration read(String defaults, String own) throws Exception {
        Files.writeString(directory.resolve("epmesh.conf.defaults"), defaults);
        Path file = Files.writeString(directory.resolve("epmesh.conf"), own);
        // EPMESH_VIA configures the Erlang client, and must not be rejected as an unknown setting.
        Map<String, String> environment = Map.of("EPMESH_VIA", "127.0.0.1:14369");
        return Configuration.of(Sources.read(Map.of(), Optional.of(file), environment), FACTS);
    }
}
