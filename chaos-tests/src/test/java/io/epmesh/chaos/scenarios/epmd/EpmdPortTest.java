package io.epmesh.chaos.scenarios.epmd;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.SocketUnit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;

/// A peer that takes over the EPMD port must not expose it on more addresses than epmd did. It must
/// also get the port back if an epmd takes it during a restart.
final class EpmdPortTest {
    @Test
    void takeover_epmdOnLoopback_staysClosedUntilTheOperatorOpensIt() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host host = hosts.host(1);
            startEpmd(host, "-address 127.0.0.1");
            try (Peer _ = up(host, "takeover = yes")) {
                checkClosed(hosts);
                assertThat(host.epmesh("doctor").out()).contains("listens on loopback only");
            }
            try (Peer _ = up(host, "")) {
                checkClosed(hosts);
            }
            startEpmd(host, "");
            try (Peer _ = up(host, "")) {
                checkClosed(hosts);
            }
            try (Peer _ = up(host, "epmd-address = all")) {
                assertThat(hosts.host(2).epmdOf("h1").names()).isEmpty();
                assertThat(host.directory().resolve("data/epmd-address")).doesNotExist();
            }
        }
    }

    @Test
    void restart_anEpmdTookThePort_takesItBackUnlessForbidden() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host host = hosts.host(1);
            up(host, "").stop();
            startEpmd(host, "-address 127.0.0.1");
            ErlangNode node = ErlangNode.start(host, "a", 9100);

            assertThatThrownBy(() -> up(host, "takeover = no"))
                    .hasMessageContaining("is in use by epmd");

            assertThat(up(host, "").log()).contains("taking it back");
            assertThat(hosts.host(2).epmdOf("h1").lookup("a")).hasValue(node.port());
        }
    }

    @Test
    void socketUnit_widerThanEpmdAddress_servesNoOtherHostAndDoctorSaysSo() throws Exception {
        try (Hosts hosts = Hosts.start(2);
                SocketUnit unit = Peer.held(hosts.host(1))) {
            Host host = hosts.host(1);
            Files.writeString(
                    host.directory().resolve("epmesh.conf"),
                    "epmd-address = 127.0.0.1\n",
                    StandardOpenOption.APPEND);
            unit.startPeer();
            eventually().untilAsserted(() -> host.epmdOf("127.0.0.1").names());

            assertThatThrownBy(() -> hosts.host(2).epmdOf("h1").names())
                    .isInstanceOf(AssertionError.class);
            assertThat(host.epmesh("doctor").out())
                    .contains("port 4369 is open on more addresses than 127.0.0.1");
        }
    }

    private static void startEpmd(Host host, String flags) {
        host.run("sh", "-c", "epmd -daemon " + flags).orFail();
        eventually().untilAsserted(() -> host.epmdOf("127.0.0.1").names());
    }

    private static Peer up(Host host, String setting) throws IOException {
        Peer peer = Peer.start(host, setting);
        peer.awaitHttp();
        return peer;
    }

    private static void checkClosed(Hosts hosts) {
        assertThatThrownBy(() -> hosts.host(2).epmdOf("h1").names())
                .hasMessageContaining("Connection refused");
    }
}
