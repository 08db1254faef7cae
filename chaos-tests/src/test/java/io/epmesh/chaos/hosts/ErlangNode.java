package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A real Erlang node as a child process. It evaluates expressions, one per line, and listens at a
/// port that the test chose, so that the test knows the right answer.
public final class ErlangNode implements AutoCloseable {
    /// Flags that give a node time to connect on a busy machine. When timing is tested (see
    /// [Timing]), they keep Erlang's default of 7 s.
    public static final String SETUP_TIME =
            "-kernel net_setuptime " + Timing.bound(Duration.ofSeconds(7)).toSeconds();

    private static final String ANSWER = "=> ";
    private static final String PROGRAM =
            """
            Loop = fun Next() ->
                case io:get_line("") of
                    eof -> halt(0);
                    Line ->
                        Result = (catch begin
                            {ok, Tokens, _} = erl_scan:string(Line),
                            {ok, Expressions} = erl_parse:parse_exprs(Tokens),
                            {value, Value, _} = erl_eval:exprs(Expressions, []),
                            Value
                        end),
                        io:format("=> ~0tp~n", [Result]),
                        Next()
                end
            end,
            spawn(fun() -> io:format("=> ~p~n", [node()]), Loop() end).
            """;

    private final Host host;
    private final Process process;
    private final String name;
    private final int port;
    private String fullName = "";
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final List<String> said = new ArrayList<>();

    private ErlangNode(Host host, Process process, String name, int port) {
        this.host = host;
        this.process = process;
        this.name = name;
        this.port = port;
        // Reading from a pipe would pin a virtual thread's carrier, and there is one per core.
        Thread.ofPlatform().name("erl-output").daemon().start(this::read);
    }

    /// Starts `name@HOST` on a host whose EPMD is running, and waits until it is registered.
    ///
    /// @param flags more flags for `erl`
    public static ErlangNode start(Host host, String name, int port, String... flags)
            throws Exception {
        ErlangNode node = launch(host, name, port, flags);
        node.awaitStart();
        return node;
    }

    /// Starts a node without waiting for it.
    public static ErlangNode launch(Host host, String name, int port, String... flags)
            throws IOException {
        return launchWith(List.of("erl"), host, name, port, flags);
    }

    /// Starts a node with a custom `erl`. The node uses long names if its host part has a dot or a
    /// colon.
    ///
    /// @param erl the command that runs `erl`
    public static ErlangNode launchWith(
            List<String> erl, Host host, String name, int port, String... flags)
            throws IOException {
        List<String> command = new ArrayList<>(erl);
        command.addAll(
                List.of(
                        "-noshell",
                        "-start_epmd",
                        "false",
                        name.matches(".*@.*[.:].*") ? "-name" : "-sname",
                        name,
                        "-setcookie",
                        "chaos",
                        "-kernel",
                        "inet_dist_listen_min",
                        "" + port,
                        "inet_dist_listen_max",
                        "" + port,
                        "-eval",
                        PROGRAM));
        command.addAll(List.of(flags));
        if (!command.contains("net_setuptime")) {
            command.addAll(List.of(SETUP_TIME.split(" ")));
        }
        ProcessBuilder builder = host.process(command.toArray(String[]::new));
        builder.directory(host.directory().toFile());
        return new ErlangNode(host, builder.redirectErrorStream(true).start(), name, port);
    }

    /// Starts a node from a command line for `erl`, as a user at a terminal would.
    public static ErlangNode shell(Workplace workplace, String command, String name)
            throws IOException {
        String whole = command + " -noshell -setcookie chaos -eval \"$PROGRAM\"";
        ProcessBuilder builder = workplace.shell(whole).redirectErrorStream(true);
        builder.environment().put("PROGRAM", PROGRAM);
        return new ErlangNode(workplace.host(), builder.start(), name, 0);
    }

    /// Waits until the node is registered, after [#launch].
    public void awaitStart() throws InterruptedException {
        fullName = answer();
    }

    /// The value of an expression, as Erlang prints it. Any thread may call it, one at a time.
    ///
    /// @param expression on one line, ended with a dot
    public synchronized String eval(String expression) throws IOException, InterruptedException {
        process.outputWriter().append(expression).append("\n").flush();
        return answer();
    }

    /// Whether `net_adm:ping` of the node is answered.
    public boolean reaches(String node) throws IOException, InterruptedException {
        return eval("net_adm:ping('" + node + "').").equals("pong");
    }

    /// Whether a ping is answered within three seconds. Use this only for pings that are expected
    /// to fail or hang, because a busy machine can also make it return false. The node keeps trying
    /// to connect afterwards.
    public boolean reachesSoon(String node) throws IOException, InterruptedException {
        String ping =
                """
                {_, Ping} = spawn_monitor(fun() -> exit(net_adm:ping('%s')) end), \
                receive {'DOWN', Ping, _, _, Answer} -> Answer \
                after 3000 -> demonitor(Ping, [flush]), pang end.\
                """
                        .formatted(node);
        String answer = eval(ping);
        assertThat(answer).isIn("pong", "pang");
        return answer.equals("pong");
    }

    /// The node's output so far, such as log lines, without the results of [#eval].
    public synchronized List<String> logged() throws IOException, InterruptedException {
        eval("logger_std_h:filesync(default).");
        return said.stream().filter(line -> !line.startsWith(ANSWER)).toList();
    }

    /// The full name, as the node itself reports it.
    public String fullName() {
        return fullName;
    }

    /// The name with which the node was started.
    public String name() {
        return name;
    }

    /// The node's distribution port.
    public int port() {
        return port;
    }

    public Process process() {
        return process;
    }

    public long pid() {
        return process.pid();
    }

    /// Sends the node SIGKILL, and waits for it to exit.
    public void kill() {
        host.kill(process);
    }

    /// The node's name, its exit code if it has exited, and its output since the last answer.
    @Override
    public String toString() {
        return "%s %s %s".formatted(name, process, lines);
    }

    @Override
    public void close() {
        kill();
    }

    private String answer() throws InterruptedException {
        long end = System.nanoTime() + HANG.toNanos();
        while (true) {
            String line = lines.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (line == null || line.isEmpty()) {
                throw new AssertionError(
                        (line == null ? "no answer from" : "end of")
                                + " the node, it said: "
                                + said);
            }
            said.add(line);
            if (line.startsWith(ANSWER)) {
                return line.substring(ANSWER.length());
            }
        }
    }

    // Queues the non-empty output lines. An empty line then marks the end of the output.
    private void read() {
        try (BufferedReader reader = process.inputReader()) {
            reader.lines().filter(line -> !line.isEmpty()).forEach(lines::add);
        } catch (IOException | UncheckedIOException ended) {
            lines.add("(" + ended.getMessage() + ")");
        }
        lines.add("");
    }
}
