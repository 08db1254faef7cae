package io.epmesh.chaos.workloads;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.history.History;
import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.Containers;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A real node that makes the calls of `caller.erl`, and records them. Each operation has the
/// caller's host (`at`), the called `node`, and the `port` of the node that answered, or 0.
record Caller(Host host, ErlangNode node, History history) {
    /// VM flags that save CPU and memory, because many nodes share few cores. They also stop nodes
    /// from connecting unless the workload asks them to.
    private static final String FLAGS =
            "+S 1:1 +SDcpu 1 +SDio 1 +P 4096 +Q 1024 +sbwt none +sbwtdcpu none +sbwtdio none"
                    + " -connect_all false -s caller ";

    private static final Pattern RESULT = Pattern.compile("\\{(\\d+),(\\d+)}");

    /// Installs the client and `caller.erl` on a host, and returns the flags for a node there.
    static List<String> flags(Host host, String more) {
        Path libraries = host.directory().resolve("lib");
        Path _ = ErlangClient.installWith("caller", libraries);
        return Stream.concat(
                        Stream.of("-env", "ERL_LIBS", "" + libraries),
                        Stream.of((FLAGS + more).split(" ", -1)))
                .toList();
    }

    /// Records a `call` at any time. Its outcome is unknown if a fault kills the caller.
    void call(String target) throws InterruptedException {
        long start = history.now();
        String answer;
        try {
            answer = node.eval(expression(target, Containers.REQUEST_TIMEOUT));
        } catch (IOException | AssertionError killed) {
            history.add(
                    process(),
                    "call",
                    Outcome.INFO,
                    start,
                    Map.of("node", target, "error", "%.200s".formatted(killed)));
            return;
        }
        record("call", target, start, answer, Map.of());
    }

    /// Records a `first-call`, for which there is no connection yet.
    ///
    /// @param expected the port of the node that must answer; 0 if its mapping was removed
    void firstCall(String target, int expected) throws IOException, InterruptedException {
        long start = history.now();
        String answer = node.eval(expression(target, Polling.HANG.dividedBy(2)));
        record("first-call", target, start, answer, Map.of("expected", "" + expected));
    }

    /// Records an `ended-call` to a mapped node that no longer runs.
    void callEnded(String target) throws IOException, InterruptedException {
        long start = history.now();
        record(
                "ended-call",
                target,
                start,
                node.eval(expression(target, Containers.REQUEST_TIMEOUT)),
                Map.of());
    }

    /// Connects to a new node, and prepares to call it at the moment of its end.
    void callAtNodedown(ErlangNode target) throws IOException, InterruptedException {
        String lookup = "element(1, epmesh:lookup('%s')).".formatted(target.fullName());
        eventually().untilAsserted(() -> assertThat(node.eval(lookup)).isEqualTo("ok"));
        firstCall(target.fullName(), target.port());
        assertThat(node.eval("caller:call_at_nodedown('%s').".formatted(target.fullName())))
                .isEqualTo("ok");
    }

    /// Records the `ended-call` that [#callAtNodedown] has prepared.
    void awaitCall(ErlangNode target, long killedAt) throws IOException, InterruptedException {
        record(
                "ended-call",
                target.fullName(),
                killedAt,
                node.eval("caller:await_call()."),
                Map.of());
    }

    /// Identifies the current connection to a node; `none` if there is no connection.
    String connection(String target) throws IOException, InterruptedException {
        return node.eval("caller:connection('%s').".formatted(target));
    }

    String process() {
        return host.name() + "/caller";
    }

    private static String expression(String target, Duration timeout) {
        boolean moves = MappedNodes.NAMES.contains(target) && !target.equals(MappedNodes.STABLE);
        return "caller:%s('%s', %d)."
                .formatted(moves ? "call_once" : "call", target, timeout.toMillis());
    }

    /// The field `micros` is the duration that the node measured, without the harness's delays.
    private void record(
            String function, String target, long start, String answer, Map<String, String> more) {
        Matcher result = RESULT.matcher(answer);
        assertThat(result.matches()).as("%s on %s: %s", function, host, answer).isTrue();
        Map<String, String> fields = new TreeMap<>(more);
        fields.putAll(
                Map.of(
                        "at",
                        host.name(),
                        "node",
                        target,
                        "port",
                        result.group(1),
                        "micros",
                        result.group(2)));
        history.add(
                process(),
                function,
                result.group(1).equals("0") ? Outcome.FAIL : Outcome.OK,
                start,
                fields);
    }
}
