package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableSamples;
import io.epmesh.addon.relay.api.RuleCalls;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.SessionHello;
import io.epmesh.core.session.SessionFixture;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionRulesTest extends SessionFixture {
    private final FakeRelayMesh rules = (FakeRelayMesh) mesh;

    SessionRulesTest() {
        super(new FakeRelayMesh());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "another-token-of-16", "0123456789abcde"})
    void fix_withoutTheOperatorsToken_isNotAllowed(String token) throws IOException {
        operator = operator();
        open(SessionHello.of(token));
        MeshCodec.decodeWelcome(read());
        send(1, Request.of(RuleCalls.FIX, Optional.empty()));

        assertFailure(read(), 1, ErrorCode.NOT_ALLOWED, operator.refusal());
        assertThat(mesh.writes).isEmpty();
    }

    @Test
    void rules_valid_reachTheMeshAndReturnWarnings() {
        welcome();
        RuleCalls.Groups sides = new RuleCalls.Groups(List.of("a@h1", "h3"), List.of("*@h2"));
        send(
                1,
                Request.of(
                        RuleCalls.CUT,
                        new RuleCalls.Cut(
                                sides, true, RuleCalls.Treatment.STALL, Optional.of(60_000L))));
        send(
                2,
                Request.of(
                        RuleCalls.SLOW, new RuleCalls.Slow(sides, false, 50, 5, Optional.empty())));
        send(3, Request.of(RuleCalls.FIX, Optional.of(sides)));
        send(4, Request.of(RuleCalls.FIX, Optional.empty()));
        for (long request = 1; request <= 4; request++) {
            assertThat(answer(request))
                    .isEqualTo(
                            new RuleCalls.Changed(
                                    false, CableSamples.WARNINGS, RuleResult.Report.NONE));
        }
        assertThat(mesh.writes)
                .containsExactly(
                        "stall a@h1,*@h3 | *@h2 -> PT1M",
                        "slow 50 ms, jitter 5 ms a@h1,*@h3 | *@h2 <-> ever",
                        "fix a@h1,*@h3 | *@h2",
                        "fix all");
    }

    @Test
    void rules_withManyWarnings_areAnsweredInParts() {
        welcome();
        RuleResult.RuleWarning warning = CableSamples.WARNINGS.getFirst();
        rules.ruleResult =
                CompletableFuture.completedFuture(
                        CableSamples.done(Collections.nCopies(150, warning)));
        send(1, Request.of(RuleCalls.FIX, Optional.empty()));
        assertThat(answer(1))
                .isEqualTo(
                        new RuleCalls.Changed(
                                true, Collections.nCopies(100, warning), RuleResult.Report.NONE));
        assertThat(answer(1))
                .isEqualTo(
                        new RuleCalls.Changed(
                                false, Collections.nCopies(50, warning), RuleResult.Report.NONE));
        rules.ruleResult = CompletableFuture.completedFuture(RuleResult.refused("no"));
        send(2, Request.of(RuleCalls.FIX, Optional.empty()));
        assertFailure(read(), 2, ErrorCode.REFUSED, "no");
        rules.ruleResult = CompletableFuture.completedFuture(CableSamples.unknown("slow"));
        send(3, Request.of(RuleCalls.FIX, Optional.empty()));
        assertFailure(read(), 3, ErrorCode.OUTCOME_UNKNOWN, "slow");
    }

    @Test
    void rules_thatMakeNoSense_areBadArguments() {
        welcome();
        RuleCalls.Groups apart = new RuleCalls.Groups(List.of("a@h1"), List.of("*@h2"));
        RuleCalls.Groups overlap = new RuleCalls.Groups(List.of("a@h1"), List.of("h1"));
        send(1, Request.of(RuleCalls.FIX, Optional.of(overlap)));
        send(
                2,
                Request.of(
                        RuleCalls.CUT,
                        new RuleCalls.Cut(
                                apart, true, RuleCalls.Treatment.RESET, Optional.empty())));
        send(
                3,
                Request.of(
                        RuleCalls.SLOW,
                        new RuleCalls.Slow(apart, true, 60_001, 0, Optional.empty())));
        send(
                4,
                Request.of(
                        RuleCalls.CUT,
                        new RuleCalls.Cut(
                                apart, true, RuleCalls.Treatment.STALL, Optional.of(-1L))));
        for (long request = 1; request <= 4; request++) {
            assertThat(answer(request))
                    .isInstanceOfSatisfying(
                            Failure.class,
                            failure ->
                                    assertThat(failure.code())
                                            .isEqualTo(ErrorCode.BAD_ARGUMENT.number()));
        }
        assertThat(mesh.writes).isEmpty();
    }
}
