package io.epmesh.node.cables;

import io.epmesh.names.FullName;
import io.epmesh.names.cuts.Effect;
import io.epmesh.names.cuts.EffectiveCuts;
import io.epmesh.relay.Passage;
import io.epmesh.relay.Policy;
import io.epmesh.relay.Treatment;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// Decides how this peer's relay treats cables, from a table of cuts.
///
/// @param table the orders that apply
/// @param slowedElsewhere whether the relay on the sender's own host delays its data. A cable
///   between two hosts is in both relays, and only one may delay it
/// @param hostNames finds all names and addresses of a node's host
record CutPolicy(
        EffectiveCuts table,
        Predicate<FullName> slowedElsewhere,
        Function<FullName, List<String>> hostNames)
        implements Policy {
    @Override
    public Treatment between(String source, String target, Span span) {
        Optional<FullName> from = FullName.read(source);
        Optional<FullName> to = FullName.read(target);
        if (from.isEmpty() || to.isEmpty()) {
            return Treatment.OPEN; // no order can name it
        }
        Effect there = table.effect(from.get(), to.get(), hostNames);
        Effect back = table.effect(to.get(), from.get(), hostNames);
        return there.equals(Effect.reset()) || back.equals(Effect.reset())
                ? new Treatment.Reset()
                : new Treatment.Carry(
                        passage(there, from.get(), span), passage(back, to.get(), span));
    }

    private Passage passage(Effect effect, FullName sender, Span span) {
        return switch (effect) {
            case Effect.Open _ -> new Passage.Open();
            case Effect.Slow slow ->
                    span == Span.HALF && slowedElsewhere.test(sender)
                            ? new Passage.Open()
                            : new Passage.Delayed(slow.latency(), slow.jitter());
            case Effect.Stall _ -> new Passage.Stalled();
            case Effect.Reset _ -> throw new IllegalStateException("a reset is of both ways");
        };
    }

    /// How a relay treats one direction of a cable.
    ///
    /// @param way selects the direction
    static Effect effect(Treatment treatment, Function<Treatment.Carry, Passage> way) {
        return switch (treatment) {
            case Treatment.Reset _ -> Effect.reset();
            case Treatment.Carry carry ->
                    switch (way.apply(carry)) {
                        case Passage.Open _ -> Effect.open();
                        case Passage.Stalled _ -> Effect.stall();
                        case Passage.Delayed slow -> new Effect.Slow(slow.latency(), slow.jitter());
                    };
        };
    }
}
