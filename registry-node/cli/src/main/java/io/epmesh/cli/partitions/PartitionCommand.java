package io.epmesh.cli.partitions;

import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.HelpText;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;

/// The command `partition`.
public final class PartitionCommand implements Command {
    private final PeerOptions peer;
    private final RuleOptions rule = new RuleOptions();

    public PartitionCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        Usage usage =
                peer.usage("Cuts the cables between nodes that share no group.")
                        .repeatedOperand(
                                "GROUP...",
                                "full names, patterns or hosts, separated by commas",
                                rule::addGroup);
        return rule.addTreatmentsTo(rule.addTo(usage, "the earlier group"))
                .note(
                        "It replaces the last partition of these nodes. Other nodes keep their connections.")
                .note(HelpText.CABLE)
                .example("epmesh partition a@h1,b@h1 c@h2 d@h3,e@h3")
                .example("epmesh partition h1,h2 h2,h3 --reset");
    }

    @Override
    public int run() {
        return rule.send(peer, "cut", rule::partition, rule::treatment);
    }
}
