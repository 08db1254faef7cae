package io.epmesh.node.cables;

import io.epmesh.base.network.Effect;
import io.epmesh.names.FullName;
import io.epmesh.names.cuts.EffectiveCuts;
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
        return new Treatment(
                effect(from.get(), to.get(), span), effect(to.get(), from.get(), span));
    }

    private Effect effect(FullName sender, FullName receiver, Span span) {
        Effect effect = table.effect(sender, receiver, hostNames);
        return effect instanceof Effect.Slow && span == Span.HALF && slowedElsewhere.test(sender)
                ? Effect.open()
                : effect;
    }
}
