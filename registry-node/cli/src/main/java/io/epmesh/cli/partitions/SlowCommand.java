package io.epmesh.cli.partitions;

import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.HelpText;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.session.PeerOptions;
import java.util.Optional;

/// The command `slow`.
public final class SlowCommand implements Command {
    private final PeerOptions peer;
    private final RuleOptions rule = new RuleOptions();
    private String latency = "";
    private String jitter = "0ms";
    private Optional<Bandwidth> bandwidth = Optional.empty();

    public SlowCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return rule.addTo(
                        peer.usage("Slows the cables between two groups of nodes."),
                        "the first side")
                .operand("A[,B...]", RuleOptions.SIDE, rule::addGroup)
                .optionalOperand(
                        "C[,D...]",
                        RuleOptions.OTHER_SIDE + ". Default: all cables within the first",
                        rule::addGroup)
                .option(
                        "--latency",
                        "TIME",
                        "added in each direction, such as 50ms; at most 60s",
                        text -> latency = text)
                .option(
                        "--jitter",
                        "TIME",
                        "random extra latency, up to this (default 0ms)",
                        text -> jitter = text)
                .option(
                        "--bandwidth",
                        "RATE",
                        "limit for each cable and direction, in kB/s, MB/s, kbit/s or Mbit/s",
                        text ->
                                bandwidth =
                                        Optional.of(Arguments.checked(() -> Bandwidth.parse(text))))
                .note(HelpText.CABLE)
                .example("epmesh slow h1 h2 --latency 50ms --jitter 10ms")
                .example("epmesh slow '*' --latency 20ms")
                .example("epmesh slow a@h1 b@h2 --bandwidth 500kB/s");
    }

    @Override
    public int run() {
        if (latency.isEmpty() && bandwidth.isEmpty()) {
            throw new UsageException("missing --latency=TIME or --bandwidth=RATE");
        }
        return rule.send(
                peer,
                "slowed",
                rule::sides,
                () ->
                        new Effect.Slow(
                                RuleRequest.delay("latency", latency.isEmpty() ? "0ms" : latency),
                                RuleRequest.delay("jitter", jitter),
                                bandwidth));
    }
}
