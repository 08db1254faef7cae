package io.epmesh.cli;

import io.epmesh.base.network.Effect;
import io.epmesh.names.cuts.CutRequest;
import java.io.IOException;

final class SlowCommand implements Command {
    private final PeerOptions peer;
    private final SideOptions sides = new SideOptions();
    private String latency = "";
    private String jitter = "0ms";

    SlowCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return sides.addTo(peer.usage("Slows the cables between two groups of nodes."))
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
                .note(HelpText.CABLE)
                .example("epmesh slow h1 h2 --latency 50ms --jitter 10ms");
    }

    @Override
    public int run() throws IOException {
        if (latency.isEmpty()) {
            throw new UsageException("missing --latency=TIME");
        }
        CutRequest request =
                sides.request(
                        () -> new Effect.Slow(CutRequest.delay(latency), CutRequest.delay(jitter)));
        return peer.order("slowed " + sides.text(request), client -> client.cut(request));
    }
}
