package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.terminal.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Prints a completion script. The script holds the table of commands, so that a Tab does not start
/// a virtual machine.
final class CompletionCommand implements Command {
    private static final Set<String> PATHS = Set.of("FILE", "DIRECTORY");

    private final Terminal terminal;
    private final Supplier<Map<String, Usage>> usages;
    private Shell shell = Shell.BASH;

    private enum Shell {
        BASH,
        ZSH
    }

    CompletionCommand(Terminal terminal, Supplier<Map<String, Usage>> usages) {
        this.terminal = terminal;
        this.usages = usages;
    }

    @Override
    public Usage usage() {
        return new Usage("Prints the completion script for a shell.")
                .operand(
                        "SHELL",
                        "bash or zsh",
                        text -> shell = Usage.choice(Shell.class, "SHELL", text))
                .example("source <(epmesh completion bash)");
    }

    @Override
    public int run() throws IOException {
        String name = "completion." + shell.name().toLowerCase(Locale.ROOT);
        try (InputStream in = CompletionCommand.class.getResourceAsStream(name)) {
            String script = new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
            terminal.out().print(script.replace("    # TABLE\n", table(usages.get())));
        }
        return ExitCode.OK;
    }

    /// Generates the arms of a shell `case` on the words before the cursor, valid in bash and zsh.
    /// The arms are in reverse alphabetical order, so that `keys new` matches before `keys`.
    private static String table(Map<String, Usage> usages) {
        NavigableMap<String, Set<String>> following = new TreeMap<>();
        for (String name : usages.keySet()) {
            addWords(following, name);
            following.putIfAbsent(name + " ", new TreeSet<>());
            addWords(following, HelpCommand.NAME + " " + name);
        }
        StringBuilder table = new StringBuilder();
        following
                .descendingMap()
                .forEach((typed, next) -> {
                    Usage usage = usages.getOrDefault(typed.strip(), new Usage(""));
                    table.append(arm(typed, next, usage));
                });
        return table.toString();
    }

    /// Notes each word of a line as one that may follow the words before it.
    private static void addWords(Map<String, Set<String>> following, String line) {
        String typed = "";
        for (String word : line.split(" ", -1)) {
            following.computeIfAbsent(typed, _ -> new TreeSet<>()).add(word);
            typed += word + " ";
        }
    }

    /// `depth` is the position of the word for which the subcommands are offered.
    private static String arm(String typed, Set<String> next, Usage usage) {
        return """
            '%s'*)
                subcommands='%s'
                depth=%s
                flags='--help %s'
                with_value='%s'
                with_path='%s'
                takes_path=%s ;;
        """
                .formatted(
                        typed,
                        String.join(" ", next),
                        typed.split(" ", -1).length,
                        options(usage, _ -> true),
                        options(usage, label -> !label.isEmpty()),
                        options(usage, PATHS::contains),
                        usage.operands().stream().anyMatch(PATHS::contains));
    }

    private static String options(Usage usage, Predicate<String> byLabel) {
        return usage.spellings().stream()
                .flatMap(List::stream)
                .filter(name -> byLabel.test(usage.label(name)))
                .collect(Collectors.joining(" "));
    }
}
