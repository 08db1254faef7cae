package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Policy.Span;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleTable;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Decides how this peer's relay treats cables, from a table of rules.
///
/// @param table the rules that apply
/// @param slowedElsewhere whether the relay on the sender's own host delays its data. A cable
///   between two hosts is in both relays, and only one may delay it
/// @param names supplies the current name table
/// @param caughtUp implements [#changesApplied]
record RulePolicy(
        RuleTable table,
        Predicate<FullName> slowedElsewhere,
        Supplier<NameTable> names,
        Supplier<CompletionStage<Void>> caughtUp)
        implements Policy {
    @Override
    public Treatment between(String source, String target, Span span) {
        Optional<FullName> from = FullName.read(source);
        Optional<FullName> to = FullName.read(target);
        if (from.isEmpty() || to.isEmpty()) {
            return Treatment.OPEN; // no rule can match an invalid name
        }
        return new Treatment(
                effect(from.get(), to.get(), span), effect(to.get(), from.get(), span));
    }

    @Override
    public CompletionStage<Void> changesApplied() {
        return caughtUp.get();
    }

    private Effect effect(FullName sender, FullName receiver, Span span) {
        Effect effect = table.effect(sender, receiver, names.get());
        return effect instanceof Effect.Slow
                        && span == Span.HALF
                        && isSlowedByOtherRelay(sender, receiver)
                ? Effect.open()
                : effect;
    }

    /// The sender may be missing from the table, as a remote shell is. If only the receiver is
    /// registered here, the data has still passed the other relay first.
    private boolean isSlowedByOtherRelay(FullName sender, FullName receiver) {
        return slowedElsewhere.test(sender)
                || (isRegisteredHere(receiver) && !isRegisteredHere(sender));
    }

    private boolean isRegisteredHere(FullName node) {
        NameTable now = names.get();
        String here = now.snapshot().self().toString();
        return now.lookup(node).flatMap(NodeEntry::peer).filter(here::equals).isPresent();
    }
}
