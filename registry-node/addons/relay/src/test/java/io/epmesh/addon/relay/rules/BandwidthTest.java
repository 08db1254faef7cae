package io.epmesh.addon.relay.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.epmesh.base.bytes.Bytes;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BandwidthTest {
    @ParameterizedTest
    @CsvSource({
        "500kB/s, 500000, 500kB/s",
        "1.5MB/s, 1500000, 1.5MB/s",
        "1kbit/s, 125, 0.125kB/s",
        "100Mbit/s, 12500000, 12.5MB/s",
        "1000000.000kB/s, 1000000000, 1000MB/s"
    })
    void parse_eachUnit_givesBytesAndIsPrintedExactly(String text, long bytes, String printed) {
        assertThat(Bandwidth.parse(text))
                .isEqualTo(new Bandwidth(bytes))
                .isEqualTo(Bandwidth.parse(printed))
                .hasToString(printed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "500",
                "500kB",
                "5Mb/s",
                "-1kB/s",
                "0kB/s",
                "0.09kB/s",
                "1001MB/s",
                "1e3kB/s"
            })
    void parse_malformedOrOutOfRange_namesTheUnits(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Bandwidth.parse(text))
                .withMessageContainingAll("'" + text + "'", "kB/s, MB/s, kbit/s or Mbit/s");
    }

    @Test
    void or_severalSlowRules_takesTheLowestLimitAndTheHighestLatency() {
        Effect delay = new Effect.Slow(Duration.ofMillis(50), Duration.ZERO);

        assertThat(limit(0, 2_000).or(delay).or(limit(10, 1_000))).isEqualTo(limit(50, 1_000));
        assertThat(limit(10, 1_000).or(limit(0, 2_000)).or(delay)).isEqualTo(limit(50, 1_000));
        assertThat(Effect.open().or(limit(0, 1_000))).isEqualTo(limit(0, 1_000));
        assertThat(limit(0, 1_000).or(Effect.stall())).isEqualTo(Effect.stall());
    }

    /// Older peers read only the fields that they know, and must find a slow rule there.
    @Test
    void storedValue_withALimit_isADelayWithMoreFields() {
        var origin = new PairValue.Origin(new RuleId(7), Optional.empty(), Links.Form.SIDES);
        var value =
                new PairValue(
                        limit(0, 500_000),
                        Effect.open(),
                        Optional.empty(),
                        "h1",
                        Optional.of(origin));
        String known =
                "01 00000000 00000000 00 00000000 00000000 0000000000000000 0002 6831 01 0000000000000007 00 00";

        assertThat(value.encode()).isEqualTo(bytes(known + " 0007a120 00000000"));
        assertThat(PairValue.decode(value.encode())).contains(value);
        assertThat(PairValue.decode(bytes(known)).map(PairValue::lowToHigh))
                .contains(new Effect.Slow(Duration.ZERO, Duration.ZERO));
        assertThat(PairValue.decode(bytes(known + " 00000001 00000000"))).isEmpty();
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private static Effect limit(long latencyMillis, long bytesPerSecond) {
        return new Effect.Slow(
                Duration.ofMillis(latencyMillis),
                Duration.ZERO,
                Optional.of(new Bandwidth(bytesPerSecond)));
    }
}
