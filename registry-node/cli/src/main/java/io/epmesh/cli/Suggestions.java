package io.epmesh.cli;

import io.epmesh.api.config.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Suggests what to type instead of an unknown command. A suggestion is never run automatically,
/// because a wrong guess could remove a peer.
///
/// @param commands the names of all commands; a subcommand's name has two words
record Suggestions(Set<String> commands) {
    /// Advice for an unknown first word.
    ///
    /// @param rest the words after it
    Optional<String> forCommand(String word, List<String> rest) {
        return forFamiliarWord(word)
                .or(() -> word.startsWith("-") ? forOption(word) : forTypo(word, rest));
    }

    /// Advice for an unknown word after a group such as `keys`.
    Optional<String> forSubcommand(String group, String word) {
        if (word.startsWith("-")) {
            return forOption(word);
        }
        // The advice for words such as "ls" and "rm" is about nodes and mappings, so it would
        // mislead after "config" or "keys".
        return Spelling.didYouMean(subcommands(group, word))
                .or(() -> group.equals("mappings") ? forFamiliarWord(word) : Optional.empty());
    }

    private static Optional<String> forOption(String word) {
        return Spelling.didYouMean(Spelling.nearest(word, List.of("--help", "--version")))
                .or(() -> Optional.of("Put the command first, and its options after it."));
    }

    private Optional<String> forTypo(String word, List<String> rest) {
        List<String> firstWords =
                commands.stream().map(it -> it.split(" ", -1)[0]).distinct().toList();
        return Spelling.didYouMean(
                Spelling.nearest(word, firstWords).stream()
                        .flatMap(first -> completed(first, rest).stream())
                        .toList());
    }

    /// The whole commands that a corrected first word stands for.
    private List<String> completed(String first, List<String> rest) {
        List<String> named = rest.isEmpty() ? List.of() : subcommands(first, rest.getFirst());
        if (!named.isEmpty()) {
            return named;
        }
        return commands.contains(first) ? List.of(first) : members(first);
    }

    private List<String> subcommands(String group, String word) {
        List<String> secondWords =
                members(group).stream().map(it -> it.substring(group.length() + 1)).toList();
        return Spelling.nearest(word, secondWords).stream().map(it -> group + " " + it).toList();
    }

    private List<String> members(String group) {
        return commands.stream().filter(it -> it.startsWith(group + " ")).toList();
    }

    /// Advice for command words that people know from other programs, such as `stop` or `ls`.
    private static Optional<String> forFamiliarWord(String word) {
        String typed = word.toLowerCase(Locale.ROOT);
        return switch (typed) {
            case "stop", "kill", "quit", "exit", "shutdown", "down" ->
                    Optional.of(
                            "To stop a peer, press Ctrl-C or send it SIGTERM. With the package, run"
                                    + " 'systemctl stop epmesh.socket epmesh.service', or without"
                                    + " systemd '/etc/init.d/epmesh stop'. To remove the peer"
                                    + " from the mesh too, run 'epmesh leave' first.");
            case "restart", "reload" ->
                    Optional.of(
                            "Stop the peer with Ctrl-C or SIGTERM, and start it again. With the"
                                    + " package, run 'systemctl restart epmesh', or without systemd"
                                    + " '/etc/init.d/epmesh restart'.");
            case "heal", "uncut", "unslow", "repair", "restore", "reconnect" ->
                    Optional.of(
                            "To undo 'cut' or 'slow', run 'epmesh fix' with the same two sides, or"
                                    + " 'epmesh fix --all'.");
            case "ls", "list", "ps", "show", "nodes", "members" ->
                    Optional.of(
                            "'epmesh names' lists the nodes. The other lists are 'epmesh peers',"
                                    + " 'epmesh mappings', 'epmesh cables' and"
                                    + " 'epmesh config show'.");
            case "rm", "remove", "del", "delete" ->
                    Optional.of(
                            "'epmesh remove-node NODE' removes a mapping, and 'epmesh forget PEER' a"
                                    + " peer that is gone for good.");
            case "-names" ->
                    Optional.of(
                            "'epmd -names' lists the nodes of this host, and 'epmesh names' those of"
                                    + " the mesh.");
            case "-daemon", "-dump", "-started", "-kill", "-stop" ->
                    Optional.of("That is a flag of epmd: run 'epmd %s'.".formatted(typed));
            default -> Optional.empty();
        };
    }
}
