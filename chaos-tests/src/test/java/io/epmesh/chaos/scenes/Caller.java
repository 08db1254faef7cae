package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Deadlines;
import io.epmesh.chaos.hosts.ErlangNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A hidden node that connects to targets, each time with a new connection.
record Caller(Scene scene, ErlangNode node) {
    /// Erlang code that binds `Call` to a function that calls the node `T`. The function asks the
    /// target for its host, and for the connection's source address. The caller's own socket would
    /// not show the real route if a peer has forwarded the connection.
    private static final String CALL =
            """
            Call = fun() -> \
            case timer:tc(rpc, call, [T, net_kernel, node_info, [node(), address]]) of \
            {Us, {ok, {net_address, {From, _}, _, _, _}}} -> \
            {ok, Host} = rpc:call(T, inet, gethostname, []), \
            disconnect_node(T), {Us div 1000, inet:ntoa(From), Host}; \
            {Us, {badrpc, nodedown}} -> {Us div 1000, pang} end end, \
            """;

    private static final Pattern ANSWER =
            Pattern.compile("\\{(\\d+),(?:pang|\"([0-9.]+)\",\"(\\w+)\")}");

    /// Makes a call once, or gets the outcome of the call that [#callAtNodedown] has prepared.
    Outcome call(Call call) throws IOException, InterruptedException {
        String answer =
                eval(
                        call,
                        """
                        case whereis(T) of undefined -> Call(); \
                        Pid -> Pid ! self(), receive {Pid, Outcome} -> Outcome end end.\
                        """);
        return outcome(call.toString(), answer, source -> network(call, source));
    }

    /// Makes a call of a [NameScene] once. Such calls never have the production timeouts, because
    /// too many of them wait for a silent name server.
    static Outcome call(ErlangNode node, String target, boolean waitsForDns)
            throws IOException, InterruptedException {
        String code = "%sT = '%s', %sCall().".formatted(timeouts(waitsForDns), target, CALL);
        return outcome(target, node.eval(code), Network::of);
    }

    /// @param network gives the network of a source address
    private static Outcome outcome(String call, String answer, Function<String, Network> network) {
        Matcher fields = ANSWER.matcher(answer);
        assertThat(fields.matches()).as("%s: %s (expected: an outcome)", call, answer).isTrue();
        return new Outcome(
                Optional.ofNullable(fields.group(2)).map(network),
                Optional.ofNullable(fields.group(3)),
                Duration.ofMillis(Long.parseLong(fields.group(1))));
    }

    /// Connects to a target that is about to end, and calls it at the moment of its `nodedown`. The
    /// mesh may still list the target then.
    void callAtNodedown(Call call) throws IOException, InterruptedException {
        String prepare =
                """
                pong = net_adm:ping(T), register(T, spawn(fun() -> monitor_node(T, true), \
                Outcome = receive {nodedown, T} -> Call() end, \
                receive Asker -> Asker ! {self(), Outcome} end end)).\
                """;
        assertThat(eval(call, prepare)).as("%s", call).isEqualTo("true");
    }

    private String eval(Call call, String expression) throws IOException, InterruptedException {
        String target = "T = '%s', ".formatted(call.target().name());
        String timeouts = Deadlines.ARE_USUAL ? "" : timeouts(scene.waitsForDns(call));
        return node.eval(timeouts + target + CALL + expression);
    }

    /// Erlang code that raises the client's timeouts, so that a busy machine cannot trigger them.
    /// The DNS timeouts are shortened instead if the scene's name server never answers this call.
    private static String timeouts(boolean waitsForDns) {
        String expiring =
                waitsForDns ? "{resolve, 1}, {resolve_local, 1}, {resolve_required, 1}, " : "";
        return "application:set_env(epmesh, times, [%s{all, %d}]), "
                .formatted(expiring, HANG_MILLIS);
    }

    /// A relay hides the source address, so scenes with a relay have only one network.
    private Network network(Call call, String source) {
        if (scene.hasRelay()) {
            return call.isLocal() ? Network.LOOPBACK : Network.LAN;
        }
        return Network.of(source);
    }
}
