package io.epmesh.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A real node, which evaluates each line of its standard input and halts at EOF. Not thread-safe.
final class ErlangNode implements Node {
    /// A read-eval-print loop. Results are numbered, because log messages share the same output.
    private static final String SHELL =
            """
            (fun Shell(Number, Value) ->
                io:format("~n=~b=~p~n", [Number, Value]),
                case io:parse_erl_exprs('') of
                    {ok, Exprs, _} -> Shell(Number + 1, element(2, erl_eval:exprs(Exprs, [])));
                    _ -> halt()
                end
            end)(0, started).
            """
                    .replace('\n', ' ');

    private static final int NOT_FOUND = 127;

    private final String name;
    private final BackgroundProcess process;
    private final Writer input;
    private int evaluations;

    private ErlangNode(String name, BackgroundProcess process) {
        this.name = name;
        this.process = process;
        input = process.process().outputWriter(UTF_8);
    }

    /// Finds the real `erl`; empty if the `PATH` has none. The `erl` on the `PATH` may be a shim of
    /// asdf or mise, which works only with the user's home and working directory.
    static Optional<Path> findErl(Sandbox sandbox)
            throws IOException, InterruptedException, DemoException {
        String script =
                """
                command -v erl >/dev/null || exit 127
                ERL_CRASH_DUMP_SECONDS=0 erl +Bi -noshell -boot no_dot_erlang \
                -eval 'io:format("~n~s", [code:root_dir()]), halt().' || exit 1
                """;
        Sandbox.Finished result =
                sandbox.run("erl", sandbox.process(List.of("/bin/sh", "-c", script)));
        if (result.exit() == NOT_FOUND) {
            return Optional.empty();
        }
        if (result.exit() != 0) {
            throw new DemoException(
                    "erl does not start. Repair it, or take it off the PATH", result.output());
        }
        String root = result.output().substring(result.output().lastIndexOf('\n') + 1);
        return Optional.of(Path.of(root, "bin", "erl"));
    }

    /// Starts a node and waits until it runs.
    ///
    /// @param line the `erl` command, including the node's name
    static ErlangNode start(Sandbox sandbox, Host host, String name, String line)
            throws IOException, InterruptedException, DemoException {
        ProcessBuilder erl = host.process(sandbox, line, "+Bi", "-noshell", "-eval", SHELL);
        ErlangNode node =
                new ErlangNode(
                        name, BackgroundProcess.start(sandbox, name, erl, host.file("node.log")));
        var _ = node.awaitAnswer();
        return node;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Ping ping(Node other) throws IOException, InterruptedException, DemoException {
        String expression = "net_adm:ping(%s).".formatted(other.name());
        process.checkAlive();
        input.write(expression + "\n");
        input.flush();
        evaluations++;
        String answer = awaitAnswer();
        return new Ping(expression, answer, answer.equals("pong"));
    }

    private String awaitAnswer() throws IOException, InterruptedException, DemoException {
        return process.awaitLine("=" + evaluations + "=", "answer");
    }
}
