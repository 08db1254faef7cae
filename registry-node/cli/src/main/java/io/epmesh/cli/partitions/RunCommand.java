package io.epmesh.cli.partitions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.base.files.FileErrors;
import io.epmesh.base.network.Addresses;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.core.log.DaemonLog;
import io.epmesh.daemon.EmbeddedPeer;
import io.epmesh.daemon.JvmDefaults;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/// Runs a private peer for another command. `launch_run` in `launch.sh` starts that command,
/// because only a shell can pass on the user's descriptors, locale and arguments unchanged.
///
/// This class prints variable assignments for that shell, and closes its output. It then reads two
/// lines from the shell: the command's process id, and its exit code. They are missing if the shell
/// was killed.
public final class RunCommand implements Command {
    /// Erlang code that applies `net_ticktime` when a VM becomes a node. `net_kernel:start/1`,
    /// which rebar3 uses, ignores that setting and uses 60 s. Nodes with a shorter tick time would
    /// then disconnect the node as unresponsive.
    private static final String APPLY_TICK_TIME =
            """
            spawn(fun() -> net_kernel:monitor_nodes(true), (fun Loop() -> receive \
            {nodeup, Node} when Node =:= node() -> net_kernel:get_net_ticktime() =:= 60 andalso \
            net_kernel:set_net_ticktime(application:get_env(kernel, net_ticktime, 60), 0); \
            _ -> ok end, Loop() end)() end)\
            """;

    private final Terminal terminal;
    private final List<String> command = new ArrayList<>();
    private boolean keepsGuard;
    private boolean dashboard;
    private String tickFlag = "";

    public RunCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Usage usage() {
        return new Usage("Runs a command, such as a test suite, with a private peer.")
                .operands("COMMAND...", "the command and its arguments, after --", command::add)
                .option(
                        "--net-ticktime",
                        "SECONDS",
                        "how soon nodes notice a silent cut (Erlang's default: 60)",
                        this::setTickTime)
                .flag(
                        List.of("--keep-guard"),
                        "do not turn off global's prevent_overlapping_partitions",
                        () -> keepsGuard = true)
                .flag(
                        List.of("--dashboard"),
                        "serve the dashboard, and print its address",
                        () -> dashboard = true)
                .note(
                        "It exits with the command's exit code, and prints the last"
                                + " cuts if that is not 0. Other hosts and users cannot make cuts.")
                .example("epmesh run -- mix test")
                .example("epmesh run --net-ticktime 4 -- rebar3 ct");
    }

    private void setTickTime(String text) {
        if (!text.matches("[1-9][0-9]{0,3}")) {
            throw new UsageException(
                    "--net-ticktime: '%s' (expected: seconds, 1..9999)".formatted(text));
        }
        tickFlag = " -eval \"%s\" -kernel net_ticktime %s".formatted(APPLY_TICK_TIME, text);
    }

    @Override
    public int run() throws IOException, ConfigurationException {
        String property = System.getProperty("epmesh.run");
        if (property == null) {
            throw new UsageException("it needs the launcher. Run 'epmesh run', not 'java -jar'");
        }
        JvmDefaults.apply();
        Path token = Path.of(property, "operator");
        try {
            createToken(token);
        } catch (IOException e) {
            terminal.error(
                    "cannot write %s: %s. Set TMPDIR to another place"
                            .formatted(token, FileErrors.reason(e)));
            return ExitCode.USAGE;
        }
        Configuration configuration = configuration(token);
        DaemonLog.setUp(
                configuration.logLevel(), configuration.logFormat(), configuration.logFile());
        Optional<EmbeddedPeer> peer = EmbeddedPeer.start(configuration);
        if (peer.isEmpty()) {
            DaemonLog.flush();
            terminal.error("the peer did not start, so the command was not run");
            return ExitCode.NO_PEER;
        }
        announce(peer.get(), token);
        terminal.out().print(script(peer.get()));
        terminal.out().close();
        awaitCommand(peer.get(), token);
        return ExitCode.OK;
    }

    private static void createToken(Path file) throws IOException {
        Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, UUID.randomUUID() + "\n");
    }

    /// The private peer's configuration. It ignores the user's variables, which are meant for the
    /// host's regular peer. The EPMD port listens on all addresses, because nodes look each other
    /// up at the address of their host name.
    private Configuration configuration(Path token) throws ConfigurationException {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        flags.put(ConfigurationKey.DATA_DIR, token.resolveSibling("data").toString());
        flags.put(ConfigurationKey.OPERATOR_FILE, token.toString());
        flags.put(ConfigurationKey.MESH_NAME, "run-" + UUID.randomUUID());
        flags.put(ConfigurationKey.EPMD_PORT, "0");
        flags.put(ConfigurationKey.GOSSIP_PORT, "0");
        flags.put(ConfigurationKey.RELAY_PORT, "0");
        flags.put(ConfigurationKey.RELAY, "all");
        flags.put(ConfigurationKey.EPMD_ALLOW, "local");
        flags.put(ConfigurationKey.STOP_ON_KILL, "false");
        flags.put(ConfigurationKey.DNS, "off");
        flags.put(ConfigurationKey.HTTP, dashboard ? "127.0.0.1:0" : "off");
        flags.put(ConfigurationKey.LOG_LEVEL, "warning");
        return Configuration.of(
                Sources.read(flags, Optional.empty(), Map.of()),
                HostFacts.read(terminal.environment()));
    }

    private void announce(EmbeddedPeer peer, Path token) {
        if (!keepsGuard) {
            terminal.error(
                    "global's prevent_overlapping_partitions is off, so that nodes lose only"
                            + " what you cut; --keep-guard leaves it on");
        }
        peer.http()
                .map(Addresses::text)
                .ifPresent(address ->
                        terminal.error(
                                "dashboard: http://%s/ (token: %s)".formatted(address, token)));
    }

    /// The variable assignments that the launcher evaluates. They contain only the number of words
    /// in the user's command, since the launcher has the words at the end of its own arguments.
    private String script(EmbeddedPeer peer) {
        String guardFlag = keepsGuard ? "" : " -kernel prevent_overlapping_partitions false";
        return "launch_port=%d launch_words=%d launch_flags='%s'"
                .formatted(peer.epmdPort(), command.size(), guardFlag + tickFlag);
    }

    private void awaitCommand(EmbeddedPeer peer, Path token) throws IOException {
        BufferedReader shell = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        Optional<ProcessHandle> process =
                Optional.ofNullable(shell.readLine())
                        .map(Long::parseLong)
                        .flatMap(ProcessHandle::of);
        String exitCode = shell.readLine();
        if (peer.exitCode().isDone()) {
            terminal.error("the peer stopped before the command ended");
        } else if (exitCode != null && !exitCode.equals("0")) {
            RuleReport.print(peer.epmdPort(), terminal);
        }
        process.ifPresent(ProcessHandle::destroyForcibly);
        Leftovers.kill("EPMESH_OPERATOR_FILE=" + token, terminal.timing())
                .forEach(it ->
                        terminal.error("cannot end process %d of the command".formatted(it.pid())));
    }
}
