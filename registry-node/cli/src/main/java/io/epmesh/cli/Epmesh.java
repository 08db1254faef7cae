package io.epmesh.cli;

import static java.util.Objects.requireNonNull;

import io.epmesh.addon.tls.NodeTls;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.Secrets;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.cli.check.Rehearser;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.HelpText;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.demo.DemoCommand;
import io.epmesh.cli.health.ClusterCommand;
import io.epmesh.cli.health.ConfigCheckCommand;
import io.epmesh.cli.health.ConfigShowCommand;
import io.epmesh.cli.health.DoctorCommand;
import io.epmesh.cli.health.EventsCommand;
import io.epmesh.cli.health.PeersCommand;
import io.epmesh.cli.health.StatusCommand;
import io.epmesh.cli.mappings.AddNodeCommand;
import io.epmesh.cli.mappings.MappingsCommand;
import io.epmesh.cli.mappings.MappingsImportCommand;
import io.epmesh.cli.mappings.RemoveNodeCommand;
import io.epmesh.cli.nodes.LookupCommand;
import io.epmesh.cli.nodes.NamesCommand;
import io.epmesh.cli.nodes.ShellCommand;
import io.epmesh.cli.partitions.CablesCommand;
import io.epmesh.cli.partitions.CutCommand;
import io.epmesh.cli.partitions.FixCommand;
import io.epmesh.cli.partitions.PartitionCommand;
import io.epmesh.cli.partitions.RunCommand;
import io.epmesh.cli.partitions.SlowCommand;
import io.epmesh.cli.peer.EnvCommand;
import io.epmesh.cli.peer.ForgetCommand;
import io.epmesh.cli.peer.KeysNewCommand;
import io.epmesh.cli.peer.LeaveCommand;
import io.epmesh.cli.peer.StartCommand;
import io.epmesh.cli.peer.Starter;
import io.epmesh.cli.peer.WaitCommand;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import io.epmesh.core.adoption.EpmdImport;
import io.epmesh.core.log.PeerLogManager;
import io.epmesh.daemon.Daemon;
import io.epmesh.daemon.Rehearsal;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// The program `epmesh`.
public final class Epmesh {
    private static final String PROGRAM = "epmesh";
    private static final List<String> HELP = List.of("-h", "--help");
    private static final List<String> VERSION = List.of("-V", "--version");

    private final Terminal terminal;
    private final Starter starter;

    /// Command factories by command name. A subcommand's name has two words.
    private final Map<String, Supplier<Command>> commands = new LinkedHashMap<>();

    private final List<Topic> topics = new ArrayList<>();

    /// Commands that the help lists together.
    ///
    /// @param note explains a term in the commands' descriptions; may be empty
    private record Topic(String title, String note, Map<String, Supplier<Command>> commands) {}

    /// A command, and the words after its name.
    record Call(String name, Command command, List<String> words) {}

    Epmesh(Terminal terminal, Starter starter) {
        this.terminal = terminal;
        this.starter = starter;
        addCommands();
        topics.forEach(topic -> commands.putAll(topic.commands()));
    }

    /// Runs one command and exits with its exit code.
    public static void main(String[] arguments) {
        System.setProperty("java.util.logging.manager", PeerLogManager.class.getName());
        Terminal terminal =
                new Terminal(utf8(System.out), utf8(System.err), System.getenv(), Timing.REAL);
        boolean printsToFile = printsToFile(); // before a command can close the output
        int exitCode = run(terminal, Daemon::run, arguments);
        if (printsToFile && terminal.out().checkError()) {
            terminal.error(
                    "cannot write to standard output, so the output is incomplete. Is the disk"
                            + " full?");
            exitCode = exitCode == ExitCode.OK ? ExitCode.NO : exitCode;
        }
        System.exit(exitCode);
    }

    /// Whether standard output is a file, which unlike a pipe has a position. A failed write to a
    /// pipe is not an error, because a reader such as `head` may stop early.
    private static boolean printsToFile() {
        try {
            return new FileOutputStream(FileDescriptor.out).getChannel().position() >= 0;
        } catch (IOException noPosition) {
            return false;
        }
    }

    /// Runs one command with the given output streams and environment, and returns its exit code.
    ///
    /// @param starter runs a peer for the command `start`
    public static int run(Terminal terminal, Starter starter, String... arguments) {
        try {
            return new Epmesh(terminal, starter).run(List.of(arguments));
        } catch (ConfigurationException e) {
            terminal.error(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
            // Uncaught, this would give exit code 1, which scripts read as a negative result.
        } catch (Exception | Error bug) {
            terminal.error("internal error. Please report it with the following lines");
            bug.printStackTrace(terminal.err());
            return ExitCode.BUG;
        } finally {
            terminal.out().flush();
        }
    }

    private int run(List<String> words) throws Exception {
        for (String word : words.stream().takeWhile(it -> !it.equals("--")).toList()) {
            Secrets.refuseKey(word, "an argument");
        }
        Optional<Call> call = call(words);
        if (call.isPresent()) {
            return run(call.get());
        }
        if (containsAny(HELP, words)) {
            terminal.out().print(overview(group(words)));
            return ExitCode.OK;
        }
        return containsAny(VERSION, words) ? version() : unknownCommand(words);
    }

    /// The first word if it has subcommands; otherwise empty.
    private String group(List<String> words) {
        String first = words.isEmpty() ? "" : words.getFirst();
        return commands.keySet().stream().anyMatch(it -> it.startsWith(first + " ")) ? first : "";
    }

    private int unknownCommand(List<String> words) {
        String group = group(words);
        String program = (PROGRAM + " " + group).strip();
        List<String> rest = words.subList(group.isEmpty() ? 0 : 1, words.size());
        if (rest.isEmpty()) {
            terminal.err().print(overview(group));
            return ExitCode.USAGE;
        }
        // The value of a misplaced option may be a secret.
        String word = rest.getFirst().replaceFirst("(?s)=.*", "");
        Suggestions suggestions = new Suggestions(commands.keySet());
        return usageError(
                new UsageException(
                        "unknown command '%s'"
                                .formatted(group.isEmpty() ? word : group + " " + word),
                        group.isEmpty()
                                ? suggestions.forCommand(word, rest.subList(1, rest.size()))
                                : suggestions.forSubcommand(group, word)),
                program);
    }

    /// Finds the command of a command line; empty if it names none.
    Optional<Call> call(List<String> words) {
        if (words.indexOf(Rehearser.COMMAND) == 0) { // internal, so the help does not list it
            Command command = StartCommand.rehearsing(terminal, starter);
            return Optional.of(
                    new Call(Rehearser.COMMAND, command, words.subList(1, words.size())));
        }
        for (int length = Math.min(2, words.size()); length > 0; length--) {
            String name = String.join(" ", words.subList(0, length));
            Supplier<Command> command = commands.get(name);
            if (command != null) {
                List<String> rest = words.subList(length, words.size());
                return Optional.of(new Call(name, command.get(), rest));
            }
        }
        return Optional.empty();
    }

    /// The usage of each command, by name.
    Map<String, Usage> usages() {
        Map<String, Usage> usages = new LinkedHashMap<>();
        commands.forEach((name, command) -> usages.put(name, command.get().usage()));
        return usages;
    }

    private int run(Call call) throws Exception {
        String program = PROGRAM + " " + call.name();
        Usage usage = call.command().usage();
        if (containsAny(HELP, usage.ownWords(call.words()))) {
            terminal.out().print(usage.help(program));
            return ExitCode.OK;
        }
        if (containsAny(VERSION, usage.ownWords(call.words()))) {
            return version();
        }
        // A command with subcommands has no operands, so a word after it is a wrong subcommand.
        if (call.name().equals(group(List.of(call.name())))
                && !call.words().isEmpty()
                && !call.words().getFirst().startsWith("-")) {
            return unknownCommand(List.of(call.name(), call.words().getFirst()));
        }
        try {
            usage.read(call.words());
            return call.command().run();
        } catch (UsageException e) {
            return usageError(e, program);
        }
    }

    private static boolean containsAny(List<String> spellings, List<String> words) {
        return spellings.stream().anyMatch(words::contains);
    }

    private int version() {
        terminal.out().println(PROGRAM + " " + SoftwareVersion.text());
        return ExitCode.OK;
    }

    /// The command `help`. It prints what `--help` prints after the same words.
    private int help(List<String> words) {
        String name = String.join(" ", words);
        Usage usage = usages().get(name);
        if (usage != null) {
            terminal.out().print(usage.help(PROGRAM + " " + name));
            return ExitCode.OK;
        }
        if (name.equals(group(words))) {
            terminal.out().print(overview(name));
            return ExitCode.OK;
        }
        boolean hasOperand = group(words).isEmpty() && commands.containsKey(words.getFirst());
        return hasOperand ? help(words.subList(0, 1)) : unknownCommand(words);
    }

    /// Lists the commands of a group by topic, or all commands if `group` is empty.
    private String overview(String group) {
        String prefix = group.isEmpty() ? "" : group + " ";
        Map<String, Usage> usages = usages();
        HelpText text = new HelpText();
        text.line("Usage: epmesh COMMAND [OPTION]...");
        text.line(
                "A decentralized port registry for distributed Erlang. Each host runs a peer in"
                        + " place of epmd. The peers form a mesh, in which each one knows"
                        + " the nodes of all hosts.");
        for (Topic topic : topics) {
            List<String> names =
                    topic.commands().keySet().stream().filter(it -> it.startsWith(prefix)).toList();
            if (!names.isEmpty()) {
                text.paragraph(topic.title() + ":");
                names.forEach(
                        name -> text.row(name, requireNonNull(usages.get(name)).description()));
                if (!topic.note().isEmpty()) {
                    text.paragraph(topic.note());
                }
            }
        }
        text.paragraph("See 'epmesh help COMMAND' for options and an example.");
        return text.toString();
    }

    private void addCommands() {
        Map<String, Supplier<Command>> commands = topic("Run a peer", "");
        commands.put("demo", () -> new DemoCommand(terminal));
        commands.put("start", () -> StartCommand.start(terminal, starter));
        commands.put("takeover", () -> StartCommand.takeover(terminal, starter));
        commands.put(
                "import",
                () ->
                        StartCommand.importing(
                                terminal, it -> EpmdImport.run(it, NodeTls.storedClient(it))));
        commands.put("wait", () -> new WaitCommand(peer()));
        commands.put("env", () -> new EnvCommand(peer()));
        commands.put("keys new", () -> new KeysNewCommand(terminal));

        commands = topic("Find nodes", "");
        commands.put("names", () -> new NamesCommand(peer()));
        commands.put("lookup", () -> new LookupCommand(peer()));
        commands.put("shell", () -> new ShellCommand(peer()));

        commands =
                topic(
                        "Map names to addresses",
                        "A mapping tells all peers where a node listens, without a registration.");
        commands.put("add-node", () -> new AddNodeCommand(peer()));
        commands.put("remove-node", () -> new RemoveNodeCommand(peer()));
        commands.put("mappings", () -> new MappingsCommand(peer()));
        commands.put("mappings import", () -> new MappingsImportCommand(peer()));

        commands = topic("Check the mesh", "");
        commands.put("status", () -> new StatusCommand(peer()));
        commands.put("cluster", () -> new ClusterCommand(peer()));
        commands.put("peers", () -> new PeersCommand(peer()));
        commands.put("events", () -> new EventsCommand(peer()));
        commands.put("doctor", () -> new DoctorCommand(peer(), Rehearsal::run));
        commands.put("config show", () -> new ConfigShowCommand(peer()));
        commands.put("config check", () -> new ConfigCheckCommand(peer(), Rehearsal::run));

        commands = topic("Test partitions", HelpText.CABLE);
        commands.put("run", () -> new RunCommand(terminal));
        commands.put("cut", () -> new CutCommand(peer()));
        commands.put("partition", () -> new PartitionCommand(peer()));
        commands.put("slow", () -> new SlowCommand(peer()));
        commands.put("fix", () -> new FixCommand(peer()));
        commands.put("cables", () -> new CablesCommand(peer()));

        commands = topic("Remove a peer", "");
        commands.put("leave", () -> new LeaveCommand(peer()));
        commands.put("forget", () -> new ForgetCommand(peer()));

        commands = topic("This program", "");
        commands.put(HelpCommand.NAME, () -> new HelpCommand(this::help));
        commands.put("completion", () -> new CompletionCommand(terminal, this::usages));
        commands.put("version", () -> new VersionCommand(peer()));
    }

    private PeerOptions peer() {
        return new PeerOptions(terminal);
    }

    /// Adds a topic, and returns its commands to be filled in.
    private Map<String, Supplier<Command>> topic(String title, String note) {
        Topic topic = new Topic(title, note, new LinkedHashMap<>());
        topics.add(topic);
        return topic.commands();
    }

    /// Prints one line with a pointer to `--help`, not the whole usage text.
    private int usageError(UsageException error, String program) {
        String see = error.advice().map(advice -> ". " + advice + " See").orElse("; see");
        terminal.error("%s%s '%s --help'".formatted(error.getMessage(), see, program));
        return ExitCode.USAGE;
    }

    private static PrintStream utf8(PrintStream stream) {
        return new PrintStream(stream, true, StandardCharsets.UTF_8);
    }
}
