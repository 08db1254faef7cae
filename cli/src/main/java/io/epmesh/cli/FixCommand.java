package io.epmesh.cli;

import io.epmesh.names.cuts.CutSides;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

final class FixCommand implements Command {
    private final PeerOptions peer;

    private List<String> left = List.of();
    private List<String> right = List.of();
    private boolean all;

    FixCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return peer.usage("Fixes cables that were cut or slowed.")
                .optionalOperand(
                        "A[,B...]",
                        "one side; the two sides must cover whole cuts",
                        text -> left = SideOptions.side(text))
                .optionalOperand(
                        "C[,D...]", "the other side", text -> right = SideOptions.side(text))
                .flag(List.of("--all"), "everything that is cut or slowed", () -> all = true)
                .note(HelpText.CABLE)
                .example("epmesh fix h1 h2")
                .example("epmesh fix --all");
    }

    @Override
    public int run() throws IOException {
        if (all ? !left.isEmpty() : right.isEmpty()) {
            throw new UsageException("name two sides to fix, or use --all alone");
        }
        Optional<CutSides> sides =
                all
                        ? Optional.empty()
                        : Optional.of(Arguments.checked(() -> CutSides.parse(left, right)));
        return peer.order(
                "fixed " + sides.map(CutSides::toString).orElse("all"),
                client -> client.fix(sides));
    }
}
