package io.epmesh.cli.peer;

import io.epmesh.base.files.FileErrors;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;

/// The command `keys new`.
public final class KeysNewCommand implements Command {
    private final Terminal terminal;
    private Path file = Path.of("");

    public KeysNewCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Usage usage() {
        return new Usage("Creates a key file for a mesh, to copy to each host.")
                .operand("FILE", "file to create", text -> file = Arguments.file("FILE", text))
                .example("epmesh keys new mesh.pem");
    }

    @Override
    public int run() {
        try {
            MeshKey.create(file);
        } catch (FileAlreadyExistsException e) {
            terminal.error("%s already exists and was not changed".formatted(file));
            return ExitCode.NO;
        } catch (IOException e) {
            terminal.error("cannot create %s: %s".formatted(file, FileErrors.reason(e)));
            return ExitCode.NO;
        }
        terminal.out()
                .printf(
                        "created %s: copy it securely to each host of the mesh, and set key-file to"
                                + " its path there%n",
                        file);
        return ExitCode.OK;
    }
}
