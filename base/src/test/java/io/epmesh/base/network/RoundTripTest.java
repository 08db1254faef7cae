package io.epmesh.base.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundTripTest {
    @ParameterizedTest
    @CsvSource({"-5, 1000", "0, 1000", "100, 1000", "200, 1300", "1000, 3700", "60000, 12700"})
    void extend_twoRoundTrips_growsOnlyOnASlowLinkAndWithinALimit(long millis, long expected) {
        RoundTrip link = new RoundTrip(Duration.ofMillis(millis).toNanos());

        assertThat(link.extend(Duration.ofSeconds(1), 2)).isEqualTo(Duration.ofMillis(expected));
    }
}
