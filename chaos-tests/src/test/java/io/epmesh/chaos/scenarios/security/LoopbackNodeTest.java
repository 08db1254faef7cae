package io.epmesh.chaos.scenarios.security;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The relay must not open a node that listens only on loopback to other hosts or to containers. h3
/// has no peer, and registers at h1 as a container would.
final class LoopbackNodeTest {
    private static final String[] LOOPBACK = {"-kernel", "inet_dist_use_interface", "{127,0,0,1}"};

    @TempDir private Path files;

    @Test
    void node_onLoopback_isReachedOnlyFromItsHost() throws Exception {
        try (Hosts hosts = Hosts.start(3)) {
            Host h1 = hosts.host(1);
            Host h2 = hosts.host(2);
            Path key = files.resolve("mesh.pem");
            h1.epmesh("keys", "new", key.toString()).orFail();
            Peer.withKey(
                            h1,
                            key,
                            List.of(h1),
                            "relay = module",
                            "register-allow = " + hosts.host(3).address())
                    .awaitHttp();
            Peer.withKey(h2, key, List.of(h1), "relay = module").awaitHttp();
            Path ebin = ErlangClient.install(files.resolve("lib"));
            ErlangNode.start(h1, "plain", 9101, LOOPBACK);
            withClient(h1, "resumable", 9102, ebin, LOOPBACK);
            ErlangNode local = withClient(h1, "open", 9103, ebin);
            ErlangNode remote = withClient(h2, "remote", 9101, ebin);
            ErlangNode container =
                    withClient(
                            hosts.host(3),
                            "container",
                            9101,
                            ebin,
                            "-env",
                            "EPMESH_PEER",
                            h1.address());
            eventually()
                    .untilAsserted(() ->
                            assertThat(h2.get("/api/v1/names"))
                                    .contains("plain@h1", "resumable@h1"));

            for (String rule : List.of("-j DROP", "-s 127.0.0.0/8 -j ACCEPT")) {
                h1.run(("iptables -w -I INPUT -p tcp --dport 9103 " + rule).split(" ")).orFail();
            }
            for (ErlangNode outside : List.of(remote, container)) {
                eventually().until(() -> outside.reaches("open@h1"));
                assertThat(outside.reaches("plain@h1")).isFalse();
                assertThat(outside.reaches("resumable@h1")).isFalse();
            }
            assertThat(local.reaches("plain@h1")).isTrue();
            assertThat(local.reaches("resumable@h1")).isTrue();
        }
    }

    private static ErlangNode withClient(
            Host host, String name, int port, Path ebin, String... more) throws Exception {
        List<String> flags =
                new ArrayList<>(List.of("-pa", "" + ebin, "-epmd_module", "epmesh_epmd"));
        flags.addAll(List.of("-connect_all", "false"));
        flags.addAll(List.of(more));
        return ErlangNode.start(host, name, port, flags.toArray(String[]::new));
    }
}
