package io.epmesh.cli.partitions;

import io.epmesh.addon.relay.api.RelayClient;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.HelpText;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.session.PeerOptions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The command `fix`.
public final class FixCommand implements Command {
    private final PeerOptions peer;

    private List<String> left = List.of();
    private List<String> right = List.of();
    private boolean all;
    private @Nullable RuleId rule;

    public FixCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Fixes cables that were cut or slowed.")
                .optionalOperand(
                        "A[,B...]",
                        "one side; the rules within the two sides end",
                        text -> left = RuleOptions.side(text))
                .optionalOperand(
                        "C[,D...]", "the other side", text -> right = RuleOptions.side(text))
                .option(
                        "--rule",
                        "ID",
                        "one rule; 'epmesh cables' shows the ids",
                        text -> rule = Arguments.checked(() -> RuleId.parse(text)))
                .flag(List.of("--all"), "everything that is cut or slowed", () -> all = true)
                .note(HelpText.CABLE)
                .example("epmesh fix h1 h2")
                .example("epmesh fix --all");
    }

    @Override
    public int run() {
        RuleId id = rule;
        int selectorCount = (all ? 1 : 0) + (id != null ? 1 : 0) + (left.isEmpty() ? 0 : 1);
        if (selectorCount != 1 || left.isEmpty() != right.isEmpty()) {
            throw new UsageException("name two sides to fix, or use --rule or --all alone");
        }
        if (id != null) {
            return RuleOutput.change(
                    peer, it -> text(it, "rule " + id), client -> new RelayClient(client).end(id));
        }
        Optional<Sides> sides =
                all
                        ? Optional.empty()
                        : Optional.of(Arguments.checked(() -> Sides.parse(left, right)));
        return RuleOutput.change(
                peer,
                it -> text(it, sides.map(Sides::toString).orElse("all")),
                client -> new RelayClient(client).fix(sides));
    }

    private String text(RuleResult result, String what) {
        String none = "nothing to fix: no %s is in force".formatted(all ? "rule" : "such rule");
        return result.report().removed() > 0 ? "fixed " + what : none;
    }
}
