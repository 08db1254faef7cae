package io.epmesh.chaos.scenarios.network;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/// Peers on hosts that are set up for other programs.
final class UnusualHostTest {
    @Test
    void join_leadsToASecondAddressOfAHostWithHundreds_peersMeet() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            for (int number = 1; number <= 2; number++) {
                Host host = hosts.host(number);
                host.run(
                                "sh",
                                "-ec",
                                """
                                ip address add 10.78.0.$0/24 dev eth0
                                ip route add default dev eth0
                                ip link add ipvs0 type bridge
                                for i in $(seq 800); do
                                    echo "address add 10.96.$((i / 200)).$((i % 200))/32 dev ipvs0"
                                done | ip -batch -
                                """,
                                "" + number)
                        .orFail();
                Peer.start(host, "join = 10.78.0.1,10.78.0.2").awaitEpmd();
            }
            ErlangNode node = ErlangNode.start(hosts.host(1), "a", 9100);
            eventually()
                    .untilAsserted(() ->
                            Mesh.checkLookup(hosts.host(2), "a@h1", OptionalInt.of(node.port())));
        }
    }

    @Test
    void start_foreignJavaOptionsNoLocaleAndNoexecTmp_works() throws Exception {
        try (Hosts hosts = Hosts.start(1)) {
            Host host = hosts.host(1);
            start(
                    host,
                    """
                    mkdir tmp && mount -t tmpfs -o noexec none tmp
                    export EPMESH_JAVA_OPTIONS=-Djava.io.tmpdir=tmp LC_ALL=xx_XX.UTF-8
                    export JAVA_TOOL_OPTIONS=-XX:+UseG1GC JDK_JAVA_OPTIONS=-Xno _JAVA_OPTIONS=-Xms1g
                    exec "$0" start --data-dir "$(printf 'donn\\303\\251es')"
                    """);
            Commands.run(script(host, "test -s \"$(printf 'donn\\303\\251es')/identity\""))
                    .orFail();
        }
    }

    @Test
    void command_jdkBehindAShimThatWarns_printsOnlyJson() throws Exception {
        try (Hosts hosts = Hosts.start(1)) {
            String shim =
                    """
                    mkdir jdk shims && mount --bind "$JAVA_HOME" jdk
                    printf '#!/bin/sh\\nexec %s/jdk/bin/java "$@"\\n' "$PWD" >shims/java
                    chmod +x shims/java
                    export EPMESH_JAVA_OPTIONS='-Xlog:gc+jni+os:stderr -XshowSettings:properties'
                    JAVA_HOME= PATH=$PWD/shims:$PATH exec "$0" version --format json
                    """;
            Finished version = Commands.run(script(hosts.host(1), shim)).orFail();
            assertThat(version.out()).startsWith("{").hasLineCount(1);
            assertThat(version.err()).contains("[warning]", "/jdk\n");
        }
    }

    /// The peer runs without `CAP_SYS_PTRACE`, like the packaged service, so it cannot inspect
    /// other users' processes.
    @Test
    void relay_unprivilegedPeer_identifiesATlsCallerOfAnotherUser() throws Exception {
        try (Hosts hosts = Hosts.start(1)) {
            Host host = hosts.host(1);
            start(
                    host,
                    "exec setpriv --bounding-set -sys_ptrace"
                            + " \"$0\" start --relay all --data-dir d");
            ErlangNode _ = ErlangNode.start(host, "b", 9102);
            List<String> asNobody =
                    List.of("setpriv", "--reuid=65534", "env", "-C", "/", "HOME=/", "erl");
            ErlangNode source = ErlangNode.launchWith(asNobody, host, "a", 9101);
            source.awaitStart();
            // The start of a TLS record. The target waits for the rest.
            source.eval(
                    "net_adm:ping(b@h1), {port, P, _} = erl_epmd:port_please(b, h1),"
                            + " {ok, S} = gen_tcp:connect(h1, P, []),"
                            + " gen_tcp:send(S, <<22,3,1,9,9>>).");

            eventually()
                    .untilAsserted(() ->
                            assertThat(host.api("cables").findParents("source"))
                                    .extracting(cable -> cable.path("source").asString())
                                    .containsExactly("a@h1", "a@h1"));
            assertThat(host.epmesh("doctor").out())
                    .containsPattern("end if this peer stops: [12]\n");
        }
    }

    private static void start(Host host, String script) throws IOException {
        Path log = host.directory().resolve("log");
        script(host, script).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        eventually().untilAsserted(() -> assertThat(log).content().contains(" is up"));
    }

    /// A shell in the host's directory, with private mounts. `$0` is `bin/epmesh`.
    private static ProcessBuilder script(Host host, String script) {
        return Peer.withApp(host.process("sh", "-ec", script, Peer.ROOT + "/bin/epmesh"))
                .directory(host.directory().toFile());
    }
}
