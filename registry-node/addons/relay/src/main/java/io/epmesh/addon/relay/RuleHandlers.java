package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableCalls;
import io.epmesh.addon.relay.api.CableList;
import io.epmesh.addon.relay.api.CableRow;
import io.epmesh.addon.relay.api.RuleCalls;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.Links;
import io.epmesh.addon.relay.rules.Partition;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.api.session.Part;
import io.epmesh.core.session.Handlers;
import io.epmesh.core.session.ListParts;
import io.epmesh.core.session.Session;
import io.epmesh.core.session.SessionReply;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/// Answers the [RuleCalls], and lists the cables. Owned by the event loop of the sessions.
public final class RuleHandlers {
    /// Cables or rules per frame. An entry takes at most 5 KiB, so this many fit easily.
    private static final int PER_PART = 100;

    /// The duration in a request that means: until the session ends.
    private static final Optional<Long> HELD = Optional.of(0L);

    /// The longest life of a rule that ends with its session. Other peers drop the rule after this
    /// time if this peer dies and never returns.
    private static final Duration LONGEST_HOLD = Duration.ofDays(1);

    private final Rules rules;

    /// The open sessions that have made a rule that ends with them.
    private final Set<Session> holders = new HashSet<>();

    public RuleHandlers(Rules rules) {
        this.rules = rules;
    }

    public void addTo(Handlers handlers) {
        handlers.add(RuleCalls.CUT, answering(this::cut));
        handlers.add(
                RuleCalls.SLOW, answering((it, session) -> slow(it, Optional.empty(), session)));
        handlers.add(RuleCalls.LIMIT, answering(this::limit));
        handlers.add(RuleCalls.PARTITION, answering(this::partition));
        handlers.add(RuleCalls.FIX, answering((it, _) -> rules.fix(it.map(RuleHandlers::sides))));
        handlers.add(RuleCalls.FIX_RULE, answering((id, _) -> rules.end(RuleId.parse(id))));
        handlers.add(
                CableCalls.LIST, (_, reply) -> reply.when(rules.cables(), it -> list(it, reply)));
    }

    private static void list(CableList cables, SessionReply<Part<CableRow>> reply) {
        reply.retained(cables, ListParts.of(CableRow.rows(cables).iterator(), PER_PART));
    }

    private CompletionStage<RuleResult> cut(RuleCalls.Cut it, Session session) {
        return add(
                sides(it.sides()), effect(it.treatment()), it.oneWay(), it.lastsMillis(), session);
    }

    private CompletionStage<RuleResult> partition(RuleCalls.Partition it, Session session) {
        Links links = Partition.parse(it.groups());
        return add(links, effect(it.treatment()), it.oneWay(), it.lastsMillis(), session);
    }

    private CompletionStage<RuleResult> limit(RuleCalls.Limit it, Session session) {
        return slow(it.slow(), Optional.of(new Bandwidth(it.bytesPerSecond())), session);
    }

    private CompletionStage<RuleResult> slow(
            RuleCalls.Slow it, Optional<Bandwidth> limit, Session session) {
        Links links = sides(it.sides());
        Effect effect =
                new Effect.Slow(
                        Duration.ofMillis(it.latencyMillis()),
                        Duration.ofMillis(it.jitterMillis()),
                        limit);
        return add(links, effect, it.oneWay(), it.lastsMillis(), session);
    }

    private CompletionStage<RuleResult> add(
            Links links, Effect effect, boolean oneWay, Optional<Long> millis, Session session) {
        if (!millis.equals(HELD)) {
            return rules.cut(
                    new RuleRequest(links, effect, oneWay, millis.map(Duration::ofMillis)));
        }
        if (holders.contains(session)) {
            throw new IllegalArgumentException(
                    "a second cut that ends with the session (expected: one in each session)");
        }
        RuleRequest request = new RuleRequest(links, effect, oneWay, Optional.of(LONGEST_HOLD));
        holders.add(session);
        session.ended().thenRun(() -> holders.remove(session));
        return rules.hold(request, session.ended());
    }

    private static <Q> BiConsumer<Q, SessionReply<RuleCalls.Changed>> answering(
            BiFunction<Q, Session, CompletionStage<RuleResult>> change) {
        return (request, reply) ->
                reply.when(
                        change.apply(request, reply.session()),
                        result -> reply.ifDone(result.outcome(), _ -> reply.parts(parts(result))));
    }

    private static ListParts<RuleResult.RuleWarning, RuleCalls.Changed> parts(RuleResult result) {
        return new ListParts<>(
                result.warnings().iterator(),
                _ -> true,
                PER_PART,
                (more, part) -> new RuleCalls.Changed(more, part, result.report()));
    }

    private static Effect effect(RuleCalls.Treatment treatment) {
        return switch (treatment) {
            case STALL -> Effect.stall();
            case RESET -> Effect.reset();
        };
    }

    private static Sides sides(RuleCalls.Groups groups) {
        return Sides.parse(groups.left(), groups.right());
    }
}
