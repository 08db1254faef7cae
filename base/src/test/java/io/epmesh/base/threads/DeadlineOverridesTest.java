package io.epmesh.base.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DeadlineOverridesTest {
    private static final Duration DEFAULT = Duration.ofSeconds(5);

    @Test
    void of_nameWithoutOverride_returnsDefault() {
        Deadlines given = DeadlineOverrides.parse("session=7,disk=8");

        assertThat(given.of("session", DEFAULT)).hasMillis(7);
        assertThat(given.of("disk", DEFAULT)).hasMillis(8);
        assertThat(given.of("leave", DEFAULT)).isEqualTo(DEFAULT);
        assertThat(given.of(DEFAULT)).isEqualTo(DEFAULT);
    }

    @Test
    void of_namedOverride_takesPrecedenceOverAll() {
        Deadlines given = DeadlineOverrides.parse("all=9,session=7");

        assertThat(given.of("session", DEFAULT)).hasMillis(7);
        assertThat(given.of("leave", DEFAULT)).hasMillis(9);
        assertThat(given.of(DEFAULT)).hasMillis(9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "session", "session=5s", "session=-1", "all=1,"})
    void parse_malformedText_errorNamesTheProperty(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DeadlineOverrides.parse(text))
                .withMessageContainingAll("epmesh.test.deadlines", "NAME=MILLISECONDS");
    }
}
