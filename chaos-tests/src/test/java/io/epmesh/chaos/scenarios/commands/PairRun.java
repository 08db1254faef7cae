package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.TlsMesh;
import io.epmesh.chaos.hosts.TlsMesh.Otp;
import io.epmesh.chaos.scenarios.commands.NodePair.Route;
import io.epmesh.chaos.scenarios.commands.NodePair.Twist;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Starts the nodes of a [NodePair], and asks `doctor`, `diagnose` and a ping about them.
final class PairRun {
    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final List<String> FILTERS = List.of("iptables", "ip6tables");
    private static final String ANOTHER = "another@elsewhere";

    private final TwoHosts hosts;
    private final NodePair pair;
    private final Path client;
    private final Host from;
    private final Host to;

    /// Makes this run's node names and port unique, because a cut rule outlives its nodes.
    private final int number = RUNS.incrementAndGet();

    /// The results of the ping, of `epmesh:diagnose/1` and of `doctor`.
    ///
    /// @param verdict the result of `diagnose`: ok, pang or unknown
    /// @param cause the cause that `diagnose` names; empty for `ok`
    /// @param text the explanation from `diagnose`
    record Answers(boolean pong, String verdict, String cause, String text, Finished doctor) {}

    /// @param client the compiled `ErlangClient`
    PairRun(TwoHosts hosts, NodePair pair, Path client) {
        this.hosts = hosts;
        this.pair = pair;
        this.client = client;
        from = pair.targetHasRelay() ? hosts.there() : hosts.here();
        to = pair.targetHasRelay() ? hosts.here() : hosts.there();
    }

    Answers ask() throws Exception {
        try (ErlangNode target = launchTarget();
                ErlangNode caller = launchCaller()) {
            TlsMesh.awaitStart(target, caller);
            eventually().untilAsserted(() -> Mesh.checkState(from, target.name(), "up"));
            for (Twist twist : pair.twists()) {
                apply(twist, caller, target);
            }
            String cookie = hosts.cookieFile("chaos").toString();
            Finished doctor = from.epmesh("doctor", target.name(), "--cookie-file", cookie);
            // The ping comes last, because diagnose trusts an open connection.
            String[] said = diagnose(caller, target).split("[{,]", 4);
            // A ping that fails may get no answer.
            boolean pong =
                    said[1].equals("ok")
                            ? caller.reaches(target.name())
                            : caller.reachesSoon(target.name());
            return new Answers(pong, said[1], said[2].replace("''", ""), said[3], doctor);
        } finally {
            if (pair.has(Twist.FILTERED_PORT)) {
                FILTERS.forEach(it -> to.run(it, "-w", "-F", "INPUT").orFail());
            }
        }
    }

    private static String diagnose(ErlangNode caller, ErlangNode target) throws Exception {
        String answer =
                caller.eval(
                        "case epmesh:diagnose('%s') of ok -> {ok, '', []};".formatted(target.name())
                                + " {V, #{cause := C, text := T}} -> {V, C, T} end.");
        assertThat(answer).matches("\\{(ok|pang|unknown),.*");
        return answer;
    }

    private ErlangNode launchTarget() throws IOException {
        String name = "b%d@%s".formatted(number, pair.name().of(to, pair.ipv6()));
        List<String> flags = protocol(to, pair.ipv6(), pair.tls());
        return ErlangNode.launchWith(
                List.of(erl(pair.targetOtp())),
                to,
                name,
                10_000 + number,
                flags.toArray(String[]::new));
    }

    private ErlangNode launchCaller() throws IOException {
        String name = "a%d@%s".formatted(number, pair.callerName().of(from, pair.callerIpv6()));
        List<String> command = new ArrayList<>(List.of("env"));
        List<String> flags = protocol(from, pair.callerIpv6(), pair.callerTls());
        if (pair.route() != Route.ORDINARY) {
            flags.addAll(List.of("-epmd_module", "epmesh_epmd"));
        }
        if (pair.route() == Route.VIA) {
            command.add("EPMESH_VIA=127.0.0.1:4369");
        }
        if (pair.has(Twist.NO_AUTO_CONNECT)) {
            flags.addAll(List.of("-kernel", "dist_auto_connect", "never"));
        }
        command.addAll(List.of(erl(pair.callerOtp()), "-pa", client.toString()));
        return ErlangNode.launchWith(command, from, name, 0, flags.toArray(String[]::new));
    }

    private static String erl(Otp otp) {
        return otp == Otp.NEWEST ? TlsMesh.NEWEST_PREFIX + "/bin/erl" : "erl";
    }

    private static List<String> protocol(Host host, boolean ipv6, boolean tls) {
        String protocol = (ipv6 ? "inet6" : "inet") + (tls ? "_tls" : "_tcp");
        List<String> flags = new ArrayList<>(List.of("-proto_dist", protocol));
        if (tls) {
            flags.addAll(List.of("-ssl_dist_optfile", TwoHosts.tlsOptions(host)));
        }
        return flags;
    }

    private void apply(Twist twist, ErlangNode caller, ErlangNode target) throws Exception {
        switch (twist) {
            case OTHER_NAME_KIND, OTHER_FAMILY, OTHER_TRANSPORT, NO_AUTO_CONNECT -> {} // at launch
            case OTHER_COOKIE ->
                    assertThat(target.eval("erlang:set_cookie(node(), other).")).isEqualTo("true");
            case CALLER_ALLOWS_TARGET -> allow(caller, target.name());
            case CALLER_ALLOWS_ANOTHER -> allow(caller, ANOTHER);
            case TARGET_ALLOWS_CALLER -> allow(target, caller.name());
            case TARGET_ALLOWS_ANOTHER -> allow(target, ANOTHER);
            case FILTERED_PORT -> filter();
            case CUT -> cut(target);
        }
    }

    private static void allow(ErlangNode node, String other) throws Exception {
        assertThat(node.eval("net_kernel:allow(['%s']).".formatted(other))).isEqualTo("ok");
    }

    /// Blocks all but the peer's fixed ports. Blocking only the node's port would not be enough,
    /// because a relay opens other ports that lead to the node.
    private void filter() {
        String rule =
                " -w -I INPUT ! -i lo -p tcp --syn -m multiport ! --dports 4369,4370,4372 -j DROP";
        FILTERS.forEach(it -> to.run((it + rule).split(" ", -1)).orFail());
    }

    private void cut(ErlangNode target) {
        String caller = "a%d@*".formatted(number);
        // Include `unknown@*`, because the relay may be unable to identify a TLS caller. Ignore the
        // exit code, which only says that no cable exists yet.
        Finished cut = from.epmesh("cut", caller + ",unknown@*", target.name());
        eventually()
                .untilAsserted(() ->
                        assertThat(to.api("cables").toString())
                                .as("%s", cut)
                                .contains(caller, "unknown@*"));
    }
}
