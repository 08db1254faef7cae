package io.epmesh.addon.relay.rules;

import io.epmesh.names.LayoutTableTest;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/// Tests the bytes of a rule. They never change: peers of all versions read them, and journals keep
/// them.
class PairValueTest extends LayoutTableTest {
    private static final PairValue RULE =
            new PairValue(
                    new Effect.Slow(Duration.ofMillis(50), Duration.ofMillis(5)),
                    Effect.stall(),
                    Optional.of(Duration.ofMinutes(10)),
                    "h1");

    static Stream<Layout> layouts() {
        return Stream.of(
                new Layout(
                        "order",
                        RULE.encode(),
                        RULE,
                        """
                        01 00000032 00000005
                        02 00000000 00000000
                        00000000000927c0
                        0002 6831
                        """,
                        value -> PairValue.decode(value).map(Object.class::cast)));
    }
}
