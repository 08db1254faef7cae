package io.epmesh.cli;

import io.epmesh.base.network.Effect;
import io.epmesh.names.cuts.CutRequest;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

final class CutCommand implements Command {
    private final PeerOptions peer;
    private final SideOptions sides = new SideOptions();
    private @Nullable Effect chosen;

    CutCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return sides.addTo(peer.usage("Cuts the cables between two groups of nodes."))
                .flag(
                        List.of("--stall"),
                        "nothing passes, and neither end is notified (default)",
                        () -> choose(Effect.stall()))
                .flag(
                        List.of("--reset"),
                        "resets both ends, and any new cables",
                        () -> choose(Effect.reset()))
                .note(HelpText.CABLE)
                .example("epmesh cut h1 h2 --for 2m")
                .example("epmesh cut a@h1,b@h1 '*@h2' --reset");
    }

    private void choose(Effect effect) {
        if (chosen != null) {
            throw new UsageException("--stall --reset (expected: one of them)");
        }
        chosen = effect;
    }

    @Override
    public int run() throws IOException {
        Effect effect = chosen == null ? Effect.stall() : chosen;
        CutRequest request = sides.request(() -> effect);
        return peer.order("cut " + sides.text(request), client -> client.cut(request));
    }
}
