package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.api.session.Call;
import io.epmesh.api.session.CallTableTest;
import io.epmesh.api.session.Part;
import io.epmesh.api.session.Request;
import io.epmesh.names.NodePattern;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CableCodecTest extends CallTableTest {
    private static final RuleCalls.Groups SIDES =
            new RuleCalls.Groups(List.of("a@h1", "b@h1"), List.of("*@h2"));
    private static final RuleCalls.Changed RULE =
            new RuleCalls.Changed(
                    false,
                    List.of(new RuleWarning(RuleWarning.Kind.SILENT, "h3", "")),
                    new RuleResult.Report(
                            Optional.of(CableSamples.RULE),
                            2,
                            List.of(
                                    new RuleResult.Remaining(
                                            CableSamples.RULE, "*@h1 | *@h2: stall"))));

    private static final Map<String, Request> REQUESTS =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry(
                                    "cut",
                                    cut(false, RuleCalls.Treatment.STALL, Optional.of(600_000L))),
                            Map.entry(
                                    "cut-one-way",
                                    cut(true, RuleCalls.Treatment.STALL, Optional.empty())),
                            Map.entry(
                                    "cut-reset",
                                    cut(false, RuleCalls.Treatment.RESET, Optional.of(1_000L))),
                            Map.entry("fix", Request.of(RuleCalls.FIX, Optional.of(SIDES))),
                            Map.entry("fix-all", Request.of(RuleCalls.FIX, Optional.empty())),
                            Map.entry(
                                    "slow",
                                    Request.of(
                                            RuleCalls.SLOW,
                                            new RuleCalls.Slow(
                                                    SIDES, true, 50, 5, Optional.of(600_000L)))),
                            Map.entry("cables", Request.of(CableCalls.LIST)),
                            Map.entry(
                                    "connect",
                                    Request.of(
                                            CableCalls.CONNECT,
                                            new CableCalls.Connect(
                                                    "b@h2",
                                                    CableCalls.Mode.PLAIN,
                                                    Optional.empty()))),
                            Map.entry(
                                    "listen",
                                    Request.of(
                                            CableCalls.LISTEN,
                                            new CableCalls.Listen("b@h2", "a@h1"))),
                            Map.entry(
                                    "route",
                                    Request.of(
                                            CableCalls.ROUTE,
                                            new CableCalls.Route(
                                                    "b@h2", CableCalls.Family.IPV6)))));

    private static final Map<String, Answered> ANSWERS =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry("connect", Answered.of(CableCalls.CONNECT, Optional.empty())),
                            Map.entry(
                                    "route",
                                    Answered.of(
                                            CableCalls.ROUTE,
                                            Optional.of(new Endpoint("::1", 40_001)))),
                            Map.entry("rule", Answered.of(RuleCalls.PARTITION, RULE)),
                            Map.entry(
                                    "cables",
                                    Answered.of(
                                            CableCalls.LIST,
                                            new Part<>(
                                                    true,
                                                    CableRow.rows(CableSamples.CABLES)
                                                            .toList())))));

    CableCodecTest() {
        super(REQUESTS, ANSWERS);
    }

    private static Request cut(
            boolean oneWay, RuleCalls.Treatment treatment, Optional<Long> lasts) {
        return Request.of(RuleCalls.CUT, new RuleCalls.Cut(SIDES, oneWay, treatment, lasts));
    }

    @Test
    void answersWithoutARule_golden_bothWays() throws IOException {
        check(
                "cut",
                RuleCalls.CUT,
                new RuleCalls.Changed(false, CableSamples.WARNINGS, RuleResult.Report.NONE));
        check(
                "fix",
                RuleCalls.FIX,
                new RuleCalls.Changed(false, List.of(), RuleResult.Report.NONE));
    }

    @Test
    void requests_golden_bothWays() throws IOException {
        assertGolden("fix-rule", Request.of(RuleCalls.FIX_RULE, CableSamples.RULE.toString()));
        assertGolden(
                "partition",
                Request.of(
                        RuleCalls.PARTITION,
                        new RuleCalls.Partition(
                                List.of(List.of("a@h1", "b@h1"), List.of("h2")),
                                false,
                                RuleCalls.Treatment.RESET,
                                Optional.of(100L))));
    }

    @Test
    void rowWithRule_golden_bothWays() throws IOException {
        NodePair pair = NodePair.of(NodePattern.parse("a@h1"), NodePattern.parse("b@h2"));
        RuleEntry entry =
                new RuleEntry(
                        pair,
                        Effect.stall(),
                        Effect.open(),
                        Optional.empty(),
                        "h1",
                        Instant.EPOCH,
                        CableSamples.RULE);
        check("cables-rule", CableCalls.LIST, new Part<>(false, List.of(new CableRow.Cut(entry))));
    }

    @Test
    void bandwidthLimit_golden_bothWays() throws IOException {
        var slow = new RuleCalls.Slow(SIDES, true, 50, 5, Optional.of(600_000L));
        assertGolden("limit", Request.of(RuleCalls.LIMIT, new RuleCalls.Limit(slow, 500_000)));

        Effect limit =
                new Effect.Slow(Duration.ZERO, Duration.ZERO, Optional.of(new Bandwidth(500_000)));
        NodePair pair = NodePair.of(NodePattern.parse("a@h1"), NodePattern.parse("b@h2"));
        var rule =
                new RuleEntry(
                        pair,
                        limit,
                        Effect.open(),
                        Optional.empty(),
                        "h1",
                        Instant.EPOCH,
                        CableSamples.RULE);
        var cable =
                new CableView(
                        "b@h2",
                        "a@h1",
                        CableView.State.JOINED,
                        new Treatment(Effect.open(), limit),
                        Duration.ZERO,
                        1,
                        2,
                        true,
                        NotResumableReason.UNKNOWN);
        List<CableRow> rows =
                List.of(new CableRow.Cut(rule), new CableRow.Cable(new CableEntry("h1", cable)));
        check("cables-limit", CableCalls.LIST, new Part<>(false, rows));
    }

    private static <A> void check(String name, Call<?, A> call, A answer) throws IOException {
        assertGolden(name, Answered.of(call, answer));
    }
}
