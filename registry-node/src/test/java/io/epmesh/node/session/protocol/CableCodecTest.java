package io.epmesh.node.session.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.network.Effect;
import io.epmesh.names.NodePattern;
import io.epmesh.names.rules.NodePair;
import io.epmesh.names.rules.RuleEntry;
import io.epmesh.names.rules.RuleId;
import io.epmesh.names.rules.RuleResult;
import io.epmesh.names.rules.RuleResult.RuleWarning;
import io.epmesh.node.Samples;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CableCodecTest {
    /// A sample answer for [MeshCodecTest], which also decodes it with extra fields appended.
    static final Answer RULE =
            new Answer.RulesChanged(
                    false,
                    List.of(new RuleWarning(RuleWarning.Kind.OLD_RELAY, "h3", "")),
                    Optional.of(
                            new RuleResult.Report(
                                    Optional.of(Samples.RULE),
                                    2,
                                    List.of(
                                            new RuleResult.Remaining(
                                                    Samples.RULE, "*@h1 | *@h2: stall")))));

    static final int REPORT_BYTES = 69;

    @Test
    void answers_ofAnOlderPeer_haveNoReport() throws IOException {
        check(
                "cut",
                MessageType.CUT,
                new Answer.RulesChanged(false, Samples.WARNINGS, Optional.empty()));
        check("fix", MessageType.FIX, new Answer.RulesChanged(false, List.of(), Optional.empty()));
    }

    @Test
    void requests_golden_bothWays() throws IOException {
        check("fix-rule", new Request.FixRule(Samples.RULE.toString()));
        check(
                "partition",
                new Request.Partition(
                        List.of(List.of("a@h1", "b@h1"), List.of("h2")),
                        false,
                        Request.Cut.Treatment.RESET,
                        Optional.of(100L)));
    }

    @Test
    void rowWithRule_golden_bothWays() throws IOException {
        Optional<RuleId> id = Optional.of(Samples.RULE);

        NodePair pair = NodePair.of(NodePattern.parse("a@h1"), NodePattern.parse("b@h2"));
        RuleEntry entry =
                new RuleEntry(
                        pair,
                        Effect.stall(),
                        Effect.open(),
                        Optional.empty(),
                        "h1",
                        Instant.EPOCH,
                        id);
        check(
                "cables-rule",
                MessageType.CABLES,
                new Answer.Cables(false, List.of(new CableRow.Cut(entry))));
    }

    private static void check(String name, Request request) throws IOException {
        byte[] bytes = MeshCodec.encodeRequest(0x01020304L, request).encode();
        assertThat(bytes).isEqualTo(MeshCodecTest.golden("request-" + name, bytes));
        assertThat(MeshCodec.decodeRequest(MeshCodecTest.frame(bytes))).contains(request);
    }

    private static void check(String name, int type, Answer answer) throws IOException {
        byte[] bytes = MeshCodec.encodeAnswer(type, 0xfffffffeL, answer).encode();
        assertThat(bytes).isEqualTo(MeshCodecTest.golden("answer-" + name, bytes));
        assertThat(MeshCodec.decodeAnswer(MeshCodecTest.frame(bytes))).isEqualTo(answer);
    }
}
