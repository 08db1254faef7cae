package io.epmesh.cli.demo;

import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import java.util.List;

/// The command `demo`.
public final class DemoCommand implements Command {
    private final Terminal terminal;
    private boolean once;

    public DemoCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Usage usage() {
        return new Usage("Shows a mesh of three peers on this machine, until Ctrl-C.")
                .example("epmesh demo --once")
                .flag(
                        List.of("--once"),
                        "exit after the last step, instead of waiting for Ctrl-C",
                        () -> once = true);
    }

    @Override
    public int run() throws InterruptedException {
        try (Demo demo = new Demo(terminal.out(), terminal.environment())) {
            demo.tour();
            if (!once) {
                demo.keepRunning();
            }
            return ExitCode.OK;
        } catch (DemoException e) {
            terminal.error("the demo failed: " + e.getMessage());
            e.output().lines().forEach(it -> terminal.err().println("  " + Table.printable(it)));
            return ExitCode.NO;
        }
    }
}
