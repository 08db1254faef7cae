package io.epmesh.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DelayLineTest {
    @Test
    void packets_arriveLate_untilTheLineIsClosed() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            try (var _ = new DelayLine(hosts.all(), Duration.ofMillis(500))) {
                assertThat(DelayLine.measure(hosts.host(1), hosts.host(2)))
                        .isGreaterThanOrEqualTo(Duration.ofMillis(400));
            }

            Finished route = hosts.host(1).run("ip", "route", "get", hosts.host(2).address());
            assertThat(route.out()).contains(" dev eth0 ");
        }
    }
}
