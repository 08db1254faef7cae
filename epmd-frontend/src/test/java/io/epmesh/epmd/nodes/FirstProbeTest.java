package io.epmesh.epmd.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstProbeTest {
    @ParameterizedTest
    @CsvSource({
        "-sname a@box -noinput, AT_ONCE",
        "-noshell -s elixir start_cli, AT_ONCE",
        "-name a@box.test -mode embedded -proto_dist inet6_tcp, AT_ONCE",
        "-sname a, ON_DEMAND",
        "-sname a@h1, ON_DEMAND",
        "-sname a@box -proto_dist inet_tls, ON_DEMAND",
        "-proto_dist inet_tcp inet_tls -sname a@box, ON_DEMAND",
        "-mode embedded -sname a@box -proto_dist inet_tls, AFTER_BOOT",
        "-proto_dist inet_tcp -mode embedded -proto_dist own, AFTER_BOOT"
    })
    void of_nodeFlags_probesEarlyOnlyIfNodeWouldNotLogIt(String flags, FirstProbe expected) {
        assertThat(FirstProbe.of(List.of(flags.split(" ")), List.of("h1"))).isEqualTo(expected);
    }
}
