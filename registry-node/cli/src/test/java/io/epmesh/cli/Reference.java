package io.epmesh.cli;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.cli.command.HelpText;
import io.epmesh.cli.command.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes the reference of commands and settings as Markdown, in the words of `--help`.
final class Reference {
    /// Options that the page explains once, or that are settings.
    private static final Set<String> SHARED =
            Stream.concat(
                            Stream.of("--format", "--config", "-h", "-V"),
                            Stream.of(ConfigurationKey.values()).map(key -> "--" + key.key()))
                    .collect(Collectors.toUnmodifiableSet());

    /// An operand or option in the help: its syntax, and its meaning on one or more lines.
    private static final Pattern ROW = Pattern.compile("(?m)^  (\\S.*?)\\s{2,}(\\S.*(?:\n   .*)*)");

    /// A word or a code span, which wrapping must not split.
    private static final Pattern WORD = Pattern.compile("(?:`[^`]*`|\\S)+");

    private Reference() {}

    static String commands() {
        StringBuilder page = new StringBuilder();
        Manual.program().usages().forEach((name, usage) -> page.append(command(name, usage)));
        return page.toString();
    }

    private static String command(String name, Usage usage) {
        String help = usage.help(name).replaceFirst("(?s)\nExamples?:\n.*", "");
        String syntax = help.substring("Usage: ".length(), help.indexOf('\n'));
        StringBuilder entry = new StringBuilder("\n### %s\n\n`%s`\n\n".formatted(name, syntax));
        entry.append(wrapped(markdown(usage.description()) + link(guide(name))));
        String rows =
                ROW.matcher(help)
                        .results()
                        .filter(row -> !SHARED.contains(row.group(1).replaceFirst("[,=\\[].*", "")))
                        .map(row ->
                                wrapped(
                                        "- `%s`: %s"
                                                .formatted(row.group(1), markdown(row.group(2)))))
                        .collect(Collectors.joining());
        entry.append(rows.isEmpty() ? "" : "\n" + rows);
        Stream.of(help.split("\n\n", -1))
                .skip(1)
                .filter(paragraph -> !ROW.matcher(paragraph).find())
                .map(Reference::markdown)
                .filter(note -> !note.equals(markdown(HelpText.CABLE)))
                .forEach(note -> entry.append('\n').append(wrapped(note)));
        return entry.toString();
    }

    static String settings() {
        StringBuilder page = new StringBuilder();
        for (ConfigurationKey.Group group : ConfigurationKey.Group.values()) {
            page.append("\n### %s\n".formatted(group.title()));
            Stream.of(ConfigurationKey.values())
                    .filter(key -> key.group() == group)
                    .forEach(key -> page.append(setting(key)));
        }
        return page.toString();
    }

    private static String setting(ConfigurationKey key) {
        String meaning = markdown(key.meaning());
        String sentence =
                meaning.substring(0, 1).toUpperCase(Locale.ROOT) + meaning.substring(1) + ".";
        String alias = key.alias().map(" The peer also reads `%s`."::formatted).orElse("");
        return "\n`%s = %s` (default: %s)\\\n".formatted(key.key(), key.label(), key.byDefault())
                + wrapped(sentence + alias + link(guide(key)));
    }

    /// Shows quoted commands, options and patterns as code.
    private static String markdown(String help) {
        return help.strip()
                .replaceAll("\\s+", " ")
                .replaceAll("(?<!\\S)(?:'([^']+)'|(--[a-z-]*|[\\w@]*\\*[\\w@]*))", "`$1$2`");
    }

    private static String link(String page) {
        return " [Guide](%s)".formatted(page);
    }

    private static String wrapped(String text) {
        String indent = text.startsWith("- ") ? "  " : "";
        List<String> lines = new ArrayList<>();
        for (String word : WORD.matcher(text).results().map(MatchResult::group).toList()) {
            if (lines.isEmpty()) {
                lines.add(word);
            } else if (lines.getLast().length() + word.length() < Manual.COLUMNS) {
                lines.add(lines.removeLast() + " " + word);
            } else {
                lines.add(indent + word);
            }
        }
        return String.join("\n", lines) + "\n";
    }

    private static String guide(String command) {
        return switch (command) {
            case "takeover", "import" -> "../install.md#without-a-service";
            case "wait" -> "../concepts.md#when-a-host-is-ready";
            case "env", "add-node", "remove-node", "mappings" -> "../mappings.md";
            case "mappings import" -> "../mappings.md#importing-mappings";
            case "keys new" -> "../install.md#several-hosts";
            case "names", "lookup" -> "../concepts.md#sources";
            case "shell" -> "../remote-access.md";
            case "status", "peers" -> "../concepts.md#peers-and-their-states";
            case "cluster" -> "../erlang-client.md#is-the-cluster-whole";
            case "events" -> "metrics.md#events";
            case "doctor" -> "../troubleshooting.md";
            case "run" -> "../test-suites.md";
            case "cut", "partition", "slow", "fix", "cables" -> "../partitions.md";
            case "leave", "forget" -> "../install.md#remove";
            case "start", "config show", "config check" -> "configuration.md";
            case "demo", "help" -> "../tutorial.md";
            case "completion" -> "../install.md";
            case "version" -> "../operations.md#upgrade";
            default -> throw new AssertionError("name the guide of the command " + command);
        };
    }

    private static String guide(ConfigurationKey key) {
        return switch (key) {
            case EPMD_PORT, GOSSIP_PORT, RELAY_PORT, CABLE_PORTS, PORT_BASE ->
                    "../network.md#ports";
            case EPMD_ADDRESS, PACKET_TIMEOUT, REPLY_DELAY, RELAXED_COMMAND_CHECK, STOP_ON_KILL ->
                    "commands.md#in-place-of-epmd";
            case EPMD_ALLOW, MESH_READ_ALLOW, REGISTER_ALLOW ->
                    "../security.md#who-may-ask-and-register";
            case REMOTE_ACCESS -> "../remote-access.md#from-a-laptop";
            case ASK_NODES -> "../concepts.md#how-a-peer-learns-a-nodes-name";
            case TAKEOVER -> "../install.md#without-a-service";
            case HOST_NAME, ADVERTISE, GOSSIP_ADDRESS, GOSSIP_ADVERTISE ->
                    "../network.md#addresses";
            case MESH_NAME, JOIN, JOIN_PASSWORD_FILE -> "../network.md#how-peers-find-each-other";
            case GOSSIP_STACK, GOSSIP_PLUGINS -> "../jgroups.md";
            case KEY_FILE, INSECURE_GOSSIP -> "../security.md";
            case OPERATOR_FILE -> "../security.md#who-may-write";
            case NODE_TLS -> "../tls.md";
            case LEAVE_ON_STOP -> "../containers.md#docker";
            case DATA_DIR -> "../operations.md#backup";
            case HTTP -> "http.md";
            case METRICS -> "../operations.md#monitoring";
            case DNS -> "../applications.md#names-in-dns";
            case STATIC_PORT -> "../../examples/migrations.md#nodes-on-a-fixed-port";
            case RELAY -> "../partitions.md#what-can-be-cut";
            case MESH_HOST -> "../network.md#the-mesh-host";
            case LOG_LEVEL, LOG_FILE, LOG_FORMAT -> "metrics.md#logs";
        };
    }
}
