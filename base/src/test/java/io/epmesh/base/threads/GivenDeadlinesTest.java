package io.epmesh.base.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GivenDeadlinesTest {
    private static final Duration USUAL = Duration.ofSeconds(5);

    @Test
    void of_nameWithoutOverride_returnsDefault() {
        Deadlines given = GivenDeadlines.parse("session=7,disk=8");

        assertThat(given.of("session", USUAL)).hasMillis(7);
        assertThat(given.of("disk", USUAL)).hasMillis(8);
        assertThat(given.of("leave", USUAL)).isEqualTo(USUAL);
        assertThat(given.of(USUAL)).isEqualTo(USUAL);
    }

    @Test
    void of_namedOverride_takesPrecedenceOverAll() {
        Deadlines given = GivenDeadlines.parse("all=9,session=7");

        assertThat(given.of("session", USUAL)).hasMillis(7);
        assertThat(given.of("leave", USUAL)).hasMillis(9);
        assertThat(given.of(USUAL)).hasMillis(9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "session", "session=5s", "session=-1", "all=1,"})
    void parse_malformedText_errorNamesTheProperty(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GivenDeadlines.parse(text))
                .withMessageContainingAll("epmesh.test.deadlines", "NAME=MILLISECONDS");
    }
}
