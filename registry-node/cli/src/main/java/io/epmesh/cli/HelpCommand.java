package io.epmesh.cli;

import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

final class HelpCommand implements Command {
    static final String NAME = "help";

    private final ToIntFunction<List<String>> help;
    private final List<String> words = new ArrayList<>();

    /// @param help prints the help for the words of a command's name, and returns the exit code
    HelpCommand(ToIntFunction<List<String>> help) {
        this.help = help;
    }

    @Override
    public Usage usage() {
        return new Usage("Lists the commands, or explains one.")
                .optionalOperand("COMMAND", "a command, or a group such as keys", words::add)
                .optionalOperand("SUBCOMMAND", "the second word of a command", words::add)
                .example("epmesh help add-node")
                .example("epmesh help keys new");
    }

    @Override
    public int run() {
        return help.applyAsInt(words);
    }
}
