package io.epmesh.cli;

import java.io.IOException;

final class CutCommand implements Command {
    private final PeerOptions peer;
    private final RuleOptions rule = new RuleOptions();

    CutCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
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
    public int run() throws IOException {
        return rule.send(peer, "cut", rule::sides, rule::treatment);
    }
}
