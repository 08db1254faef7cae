package io.epmesh.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SavedPortTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ":: | all",
                "0.0.0.0 :: | all",
                "::1 127.0.0.1 | 127.0.0.1,::1",
                "0.0.0.0 ::1 | 0.0.0.0,::1",
                ":: 127.0.0.1 | 127.0.0.1,::",
                "127.0.0.1 10.0.0.1 | 10.0.0.1,127.0.0.1"
            })
    void restriction_boundAddresses_areKeptExactly(String bound, String expected) {
        List<InetAddress> addresses =
                Stream.of(bound.split(" ")).map(InetAddress::ofLiteral).toList();
        assertThat(SavedPort.restriction(addresses).orElse("all")).isEqualTo(expected);
    }
}
