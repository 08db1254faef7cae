package io.epmesh.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests files and variables as people, their editors and other programs write them.
class HandwrittenValuesTest {
    private static final HostFacts FACTS =
            new HostFacts(List.of("h1"), List.of(), Map.of(), Path.of("/state"));

    @TempDir private Path directory;

    /// `docker --env-file` keeps the quotation marks of a shell's file; web pages have odd spaces.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "host-name = \"h7\"",
                "host-name = 'h7'  # a comment",
                "\ufeffhost-name = h7\r",
                "host\u2011name\u00a0=\u00a0h7",
                "host-name = \u201ch7\u201d"
            })
    void of_quotesBomOrTypographicCharacters_areNormalised(String line) throws Exception {
        assertThat(read(Map.of(), line).host().names()).containsExactly("h7");
    }

    @Test
    void of_wordsInCapitals_areReadAsMeant() throws Exception {
        Configuration given =
                read(Map.of(), "insecure-gossip = True\nrelay = ALL\nlog-level = Debug");
        assertThat(given.gossip().insecure()).isTrue();
        assertThat(given.relay().mode()).isEqualTo(RelayMode.ALL);
        assertThat(given.logLevel()).isEqualTo(Level.DEBUG);
    }

    @Test
    void of_quotesWithinAValue_areRefusedByName() {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> read(Map.of("EPMESH_HOST_NAME", "\"h7\",\"h8\""), ""))
                .withMessage(
                        "host-name: \"h7\",\"h8\" has quotation marks (expected: the value without"
                                + " them; from environment EPMESH_HOST_NAME)");
    }

    @Test
    void of_emptyVariable_countsAsUnset() throws Exception {
        Map<String, String> environment =
                Map.of(
                        "EPMESH_JOIN", "",
                        "EPMESH_MESH_NAME", "\"\"",
                        "EPMESH_NO_KEY", "",
                        "ERL_EPMD_PORT", "");
        Configuration configuration = read(environment, "mesh-name = shop");

        assertThat(configuration.gossip().join()).isEmpty();
        assertThat(configuration.gossip().meshName()).isEqualTo("shop");
        assertThat(configuration.epmd().port()).isEqualTo(4369);
    }

    private Configuration read(Map<String, String> environment, String text) throws Exception {
        Path file = Files.writeString(directory.resolve("epmesh.conf"), text);
        return Configuration.of(Sources.read(Map.of(), Optional.of(file), environment), FACTS);
    }

    @ParameterizedTest
    @CsvSource({"yes, true", "ON, true", "True, true", "No, false", "off, false"})
    void boolean_synonymsInAnyCase_areAccepted(String text, boolean meant) {
        assertThat(Syntax.BOOLEAN.read(text)).contains(meant);
    }

    @Test
    void level_warn_isWarning() {
        assertThat(Syntax.LEVEL.read("WARN")).contains(System.Logger.Level.WARNING);
    }

    @Test
    void nearest_nothingIsSimilar_guessesNothing() {
        assertThat(Spelling.nearest("cookie", List.of("relay", "join"))).isEmpty();
    }

    @Test
    void hostNames_tooManyToGossip_areRefused() throws ConfigurationException {
        String names =
                IntStream.range(0, 800)
                        .mapToObj(i -> "host-number-" + i)
                        .collect(Collectors.joining(","));
        Sources sources =
                Sources.read(Map.of(ConfigurationKey.HOST_NAME, names), Optional.empty(), Map.of());
        assertThatThrownBy(() -> Configuration.of(sources, HostFacts.read(Map.of())))
                .hasMessageStartingWith("host-name: 800 names of ");
    }
}
