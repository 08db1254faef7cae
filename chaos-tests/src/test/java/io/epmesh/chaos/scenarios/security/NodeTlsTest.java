package io.epmesh.chaos.scenarios.security;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.TlsMesh.Otp.INSTALLED;
import static io.epmesh.chaos.hosts.TlsMesh.Otp.NEWEST;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.TlsMesh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A cluster of two OTP releases on three hosts, started with `epmesh env --tls`. The peer of a
/// fourth host belongs to another mesh. All nodes have the same cookie.
final class NodeTlsTest {
    /// Appends all Ethernet frames of a host to a file: a raw `AF_PACKET` socket for `ETH_P_ALL`.
    private static final String CAPTURE =
            """
            socket(my $wire, 17, 3, unpack("S", pack("n", 3))) or die $!;
            open(my $out, ">", $ARGV[0]) or die $!;
            syswrite($out, $frame) while defined recv($wire, $frame, 1 << 17, 0);
            """;

    @Test
    void cluster_withTls_isEncryptedAndClosed_alsoWithoutPeers() throws Exception {
        try (TlsMesh mesh = new TlsMesh(4)) {
            Peer foreign =
                    Peer.withKey(
                            mesh.host(4),
                            mesh.newKey("other.pem"),
                            List.of(mesh.host(4)),
                            "node-tls = true");
            mesh.start(3);
            foreign.awaitHttp();
            ErlangNode a = mesh.launch(1, INSTALLED, "-sname a");
            ErlangNode b = mesh.launch(2, NEWEST, "-sname b");
            ErlangNode c = mesh.launch(3, INSTALLED, "-sname c");
            ErlangNode clear1 = mesh.launch(1, INSTALLED, "true", "-sname clear");
            ErlangNode clear2 = mesh.launch(2, NEWEST, "true", "-sname clear");
            TlsMesh.awaitStart(a, b, c, clear1, clear2);

            mesh.awaitVerified("a@h1", "b@h2", "c@h3", "clear@h1", "clear@h2");
            checkCapture(mesh, a, clear1);
            assertThat(b.reaches("c@h3")).isTrue();
            Finished doctor = mesh.host(1).epmesh("doctor");
            assertThat(doctor.out())
                    .contains("accept clear text from other hosts: clear@h1")
                    .contains("cannot connect to each other");
            assertThat(mesh.host(1).epmesh("status").out())
                    .containsPattern("PROBLEM .* clear text from other hosts: clear@h1;");
            for (ErlangNode node : List.of(a, b, c, clear1, clear2)) {
                assertThat(node.logged()).as("the log of %s", node.fullName()).isEmpty();
            }

            assertThat(clear1.reaches("b@h2")).isFalse();
            assertThat(clear2.reaches("a@h1")).isFalse();
            checkForeignCertificate(mesh, a, b);
            checkShownCertificates(mesh, a, mesh.host(1));
            checkShownCertificates(mesh, b, mesh.host(2));
            checkWithoutPeers(mesh, a, c);
        }
    }

    /// Asserts that a packet capture does not reveal the TLS nodes' message. The clear-text nodes
    /// send last, and finding their message proves that the capture works.
    private static void checkCapture(TlsMesh mesh, ErlangNode encrypted, ErlangNode clear)
            throws Exception {
        Path file = mesh.shared("capture");
        Process capture = mesh.host(1).process("perl", "-e", CAPTURE, file.toString()).start();
        eventually().untilAsserted(() -> assertThat(file).exists());
        assertThat(encrypted.eval("rpc:call(b@h2, erlang, byte_size, [<<\"secret-one\">>])."))
                .isEqualTo("10");
        assertThat(clear.eval("rpc:call(clear@h2, erlang, byte_size, [<<\"secret-two\">>])."))
                .isEqualTo("10");
        eventually().untilAsserted(() -> assertThat(captured(file)).contains("secret-two"));
        mesh.host(1).kill(capture);
        assertThat(captured(file)).contains("clear@h1").doesNotContain("secret-one", "a@h1");
    }

    private static String captured(Path file) throws IOException {
        return Files.readString(file, ISO_8859_1);
    }

    /// Asserts that a node with another mesh's certificate cannot connect in either direction. That
    /// node trusts our authority too, so the refusal must come from our nodes.
    private static void checkForeignCertificate(TlsMesh mesh, ErlangNode... ours) throws Exception {
        ErlangNode foreign =
                mesh.launch(
                        4,
                        INSTALLED,
                        "cat ../h1/data/tls/authorities.pem >>data/tls/authorities.pem; "
                                + TlsMesh.ENV,
                        "-sname foreign");
        foreign.awaitStart();
        for (ErlangNode node : ours) {
            assertThat(foreign.reaches(node.fullName())).isFalse();
            assertThat(node.reaches("foreign@h4")).isFalse();
        }
    }

    /// Asserts which client certificates a node accepts. This uses OpenSSL, because an Erlang
    /// client does not send a certificate from an authority that the server has not requested.
    private static void checkShownCertificates(TlsMesh mesh, ErlangNode node, Host host)
            throws Exception {
        String show =
                "%sopenssl s_client -connect %s:%d -cert "
                        .formatted(
                                NEWEST.select,
                                host.address(),
                                host.epmdOf("127.0.0.1").lookup(node.fullName()).orElseThrow());
        // Send an invalid message, so that the node disconnects even an accepted client, but
        // without a TLS alert.
        String send = " -quiet < <(printf '\\0\\0\\0\\1?')";
        assertThat(mesh.run(3, show + "data/tls/node.pem" + send).err()).doesNotContain("alert");
        assertThat(mesh.run(4, show + "data/tls/node.pem" + send).err())
                .contains("alert unknown ca");
        assertThat(mesh.run(3, show + mesh.shared("mesh.pem") + send).err())
                .contains("alert bad certificate");
    }

    private static void checkWithoutPeers(TlsMesh mesh, ErlangNode a, ErlangNode c)
            throws Exception {
        mesh.peers().forEach(Peer::kill);
        c.kill();
        Process _ = mesh.host(1).process("epmd").start();
        Process _ = mesh.host(3).process("epmd").start();
        eventually().untilAsserted(() -> mesh.host(3).epmdOf("127.0.0.1").names());
        ErlangNode again = mesh.launch(3, NEWEST, "-sname c");
        again.awaitStart();
        eventually().untilAsserted(() -> assertThat(again.reaches("a@h1")).isTrue());
        assertThat(a.eval("{ok, Info} = net_kernel:node_info(c@h3, address), element(4, Info)."))
                .isEqualTo("tls");

        Path configuration = mesh.host(3).directory().resolve("epmesh.conf");
        mesh.host(3).epmesh("import", "--config", configuration.toString()).orFail();
        assertThat(again.logged()).noneMatch(it -> it.contains("ALERT"));
    }
}
