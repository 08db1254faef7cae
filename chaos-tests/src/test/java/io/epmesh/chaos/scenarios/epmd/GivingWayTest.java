package io.epmesh.chaos.scenarios.epmd;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests peers on hosts whose nodes use the peer's default ports, from 4370 upwards.
final class GivingWayTest {

    @Test
    void firstStart_nodeUsesTheGossipPort_peerMovesPermanentlyAndJoins() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host h1 = hosts.host(1);
            Host h2 = hosts.host(2);
            Peer moved;
            try (ErlangNode node = ErlangNode.launch(h1, "a", 4370, "-erl_epmd_port", "4370")) {
                node.awaitStart();
                Path data = h1.directory().resolve("data");
                h1.epmesh("start", "--data-dir=" + data, "--metrics=127.0.0.1:4370");
                assertThat(data.resolve("lock")).exists();
                assertThat(data.resolve("port-base")).as("after a failed start").doesNotExist();

                moved = Peer.joining(h1, h1);
                moved.awaitEpmd();
                assertThat(moved.log())
                        .contains("node a uses the ports 4370 to 4370", "takes 14370");
            }
            moved.stop();
            assertThat(Files.getPosixFilePermissions(h1.directory().resolve("data/port-base")))
                    .as("env needs it while the peer is down")
                    .contains(PosixFilePermission.OTHERS_READ);
            moved.restart();
            Peer.joining(h2, h1).awaitEpmd();

            eventually().until(() -> h2.api("status").path("joined").asBoolean());
            assertThat(h2.api("peers").findParents("id"))
                    .extracting(peer -> peer.path("gossipAddress").asString())
                    .containsExactlyInAnyOrder(h1.address() + ":14370", h2.address() + ":4370");
            assertThat(h2.epmesh("doctor").out()).containsPattern("ok +join h1");
        }
    }

    @Test
    @Tag("long")
    void firstStart_diskIsFull_savesTheMoveOnceThereIsRoom() throws Exception {
        try (Hosts hosts = Hosts.start(1)) {
            Host host = hosts.host(1);
            Path data = Files.createDirectory(host.directory().resolve("data"));
            Commands.run("mount", "-t", "tmpfs", "-o", "size=1m,mode=755", "none", "" + data)
                    .orFail();
            try (ErlangNode node = ErlangNode.launch(host, "a", 4370, "-erl_epmd_port", "4370")) {
                Path filler = Files.write(data.resolve("filler"), new byte[1 << 20]);
                node.awaitStart();
                Peer peer = Peer.first(host);
                peer.awaitEpmd();
                assertThat(peer.log()).contains("port-base: cannot write");

                Files.delete(filler);

                eventually()
                        .untilAsserted(
                                () -> assertThat(data.resolve("port-base")).hasContent("14370"));
            } finally {
                Commands.run("umount", "--lazy", "" + data).orFail();
            }
        }
    }

    @Test
    @Tag("long")
    void nodeComesLater_isReportedAndThePeerKeepsItsPorts() throws Exception {
        try (Hosts hosts = Hosts.start(1)) {
            Host host = hosts.host(1);
            Peer peer = Peer.first(host);
            peer.awaitHttp();
            String erl =
                    "exec erl -sname a -noinput -start_epmd false -kernel"
                            + " inet_dist_listen_min 4370 inet_dist_listen_max 4372";
            Process node = host.process("sh", "-c", erl + " -setcookie chaos").start();
            try {
                eventually()
                        .untilAsserted(() ->
                                assertThat(peer.log())
                                        .contains(
                                                "node a uses the ports 4370 to 4372",
                                                "port-base = 14370"));
                assertThat(host.epmesh("doctor").out()).containsPattern("WRONG +port-base");

                peer.stop();
                peer.restart();
                peer.awaitHttp();
                assertThat(host.api("peers").findParents("id"))
                        .extracting(it -> it.path("gossipAddress").asString())
                        .containsExactly(host.address() + ":4370");
            } finally {
                host.kill(node);
            }
        }
    }
}
