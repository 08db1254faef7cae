package io.epmesh.cli.partitions;

import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.HelpText;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;

/// The command `cut`.
public final class CutCommand implements Command {
    private final PeerOptions peer;
    private final RuleOptions rule = new RuleOptions();

    public CutCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        Usage usage =
                peer.usage("Cuts the cables between two groups of nodes.")
                        .operand("A[,B...]", RuleOptions.SIDE, rule::addGroup)
                        .operand("C[,D...]", RuleOptions.OTHER_SIDE, rule::addGroup);
        return rule.addTreatmentsTo(rule.addTo(usage, "the first side"))
                .note(HelpText.CABLE)
                .example("epmesh cut h1 h2 --for 2m")
                .example("epmesh cut a@h1,b@h1 '*@h2' --reset");
    }

    @Override
    public int run() {
        return rule.send(peer, "cut", rule::sides, rule::treatment);
    }
}
