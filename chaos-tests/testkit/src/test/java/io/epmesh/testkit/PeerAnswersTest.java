package io.epmesh.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.testkit.Cables.Effect;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Uses canned output to test answers that a single healthy peer of this version never gives.
class PeerAnswersTest {
    @Test
    void cut_withRemarks_hasThemAsRecords() {
        String json =
                """
                {"remarks":[{"kind":"unattributed","one":"unknown@h1","other":"b@h2"},
                  {"kind":"silent","one":"h3","other":""},
                  {"kind":"later","one":"x","other":"y"}]}
                """;
        assertThat(answering(json).cut("h1", "h2").missed())
                .containsExactly(
                        new Remark(Remark.Kind.UNATTRIBUTED, "unknown@h1", "b@h2"),
                        new Remark(Remark.Kind.SILENT, "h3", ""),
                        new Remark(Remark.Kind.UNKNOWN, "x", "y"));
    }

    @Test
    void cables_withMissingPeers_namesThem() {
        String json =
                """
                {"cuts":[],"silent":["h3 (33)"],"orphaned":[{"id":"44","host":"h4"}],
                 "cables":[{"relay":"h2","source":"a@h1","target":"b@h2","state":"broken",
                   "toTarget":{"effect":"slow","latencyMs":50,"jitterMs":5},
                   "toSource":{"effect":"stall"},"ageMs":7,"bytesToTarget":8,"bytesToSource":9}]}
                """;
        Cables.Cable cable =
                new Cables.Cable(
                        "h2",
                        "a@h1",
                        "b@h2",
                        Cables.State.BROKEN,
                        new Effect(Effect.Kind.SLOW, Duration.ofMillis(50), Duration.ofMillis(5)),
                        new Effect(Effect.Kind.STALL, Duration.ZERO, Duration.ZERO),
                        Duration.ofMillis(7),
                        8,
                        9);
        assertThat(answering(json).cables())
                .isEqualTo(new Cables(List.of(), List.of(cable), List.of("h3 (33)", "h4 (44)")));
    }

    private static PeerHandle answering(String json) {
        return new PeerHandle(arguments -> new Launcher.Result(1, json, ""));
    }
}
