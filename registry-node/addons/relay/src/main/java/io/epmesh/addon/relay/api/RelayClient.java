package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.Partition;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.api.session.Call;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Nothing;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.NodePattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Sends the relay's requests in a session.
public record RelayClient(MeshClient session) {
    /// {@return where a node with `epmesh_epmd` would connect, over IPv4} That may be a relay's
    /// port.
    public Optional<Endpoint> route(String node) throws MeshClientException {
        return session.ask(CableCalls.ROUTE, new CableCalls.Route(node, CableCalls.Family.IPV4));
    }

    /// Lists the cables, and the rules in force.
    public CableList cables() throws MeshClientException {
        return CableRow.list(session.list(CableCalls.LIST, Nothing.NOTHING));
    }

    /// Cuts or slows cables.
    public RuleResult cut(RuleRequest rule) {
        Optional<Long> lasts = rule.lasts().map(Duration::toMillis);
        Effect effect = rule.effect();
        RuleCalls.Treatment treatment =
                effect instanceof Effect.Reset
                        ? RuleCalls.Treatment.RESET
                        : RuleCalls.Treatment.STALL;
        return switch (rule.links()) {
            case Partition(var groups) -> {
                List<List<String>> texts = groups.stream().map(RelayClient::texts).toList();
                var request = new RuleCalls.Partition(texts, rule.oneWay(), treatment, lasts);
                yield change(RuleCalls.PARTITION, request);
            }
            case Sides sides when effect instanceof Effect.Slow -> {
                RuleCalls.Groups groups = groups(sides);
                long latency = effect.latency().toMillis();
                long jitter = effect.jitter().toMillis();
                var request = new RuleCalls.Slow(groups, rule.oneWay(), latency, jitter, lasts);
                if (effect.bandwidth().isPresent()) {
                    var limit =
                            new RuleCalls.Limit(request, effect.bandwidth().get().bytesPerSecond());
                    yield change(RuleCalls.LIMIT, limit);
                }
                yield change(RuleCalls.SLOW, request);
            }
            case Sides sides ->
                    change(
                            RuleCalls.CUT,
                            new RuleCalls.Cut(groups(sides), rule.oneWay(), treatment, lasts));
        };
    }

    /// Opens cables.
    ///
    /// @param sides which ones; empty: all that are cut or slowed
    public RuleResult fix(Optional<Sides> sides) {
        return change(RuleCalls.FIX, sides.map(RelayClient::groups));
    }

    /// Ends one rule.
    public RuleResult end(RuleId rule) {
        return change(RuleCalls.FIX_RULE, rule.toString());
    }

    private <Q> RuleResult change(Call<Q, RuleCalls.Changed> call, Q request) {
        List<RuleCalls.Changed> parts = new ArrayList<>();
        WriteOutcome outcome =
                session.write(
                        call,
                        request,
                        part -> {
                            parts.add(part);
                            return part.more();
                        });
        return new RuleResult(
                outcome,
                parts.stream().flatMap(it -> it.warnings().stream()).toList(),
                parts.isEmpty() ? RuleResult.Report.NONE : parts.getFirst().report());
    }

    private static RuleCalls.Groups groups(Sides sides) {
        return new RuleCalls.Groups(texts(sides.left()), texts(sides.right()));
    }

    private static List<String> texts(List<NodePattern> patterns) {
        return patterns.stream().map(NodePattern::toString).toList();
    }
}
