package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/// Bad input gets one clear sentence and the documented exit code, and harms nobody else.
final class BadInputTest {
    private static final int USAGE = 2;
    private static final int NO_PEER = 3;

    /// Shows that the launcher passes the error on. `EpmeshTest` has the kinds of bad usage.
    @Test
    void commandLine_wrong_saysWhatAndExits2() {
        checkRefused(
                onNoHost("start", "--gossip-address", "10.213.77.1"), USAGE, "insecure-gossip");
    }

    @Test
    void command_noPeer_saysWhereItLookedAndExits3() {
        checkRefused(onNoHost("names"), NO_PEER, "4369");
    }

    @Test
    void start_portInUseByEpmd_saysSoAndLeavesItAlone() throws Exception {
        try (Hosts hosts = Hosts.start(1)) {
            Host host = hosts.host(1);
            host.process("epmd").redirectErrorStream(true).start();
            eventually().untilAsserted(() -> host.epmdOf("127.0.0.1").names());

            Finished start = host.epmesh("start", "--data-dir", host.directory() + "/data");

            assertThat(start.exit()).as("%s", start).isNotZero();
            checkOneSentence(start, "4369");
            assertThat(host.epmdOf("127.0.0.1").names()).isEmpty();
            checkRefused(host.epmesh("names"), NO_PEER, "4369");
        }
    }

    @Test
    void garbage_onEveryPort_harmsNobody() throws Exception {
        try (Mesh mesh = Mesh.start(2, "garbage")) {
            mesh.startNode(1, "rabbit", 9101);
            Host attacker = mesh.host(2);
            for (String target :
                    new String[] {"10.213.77.1/4369", "10.213.77.1/4370", "127.0.0.1/4371"}) {
                for (int i = 0; i < 10; i++) {
                    // The other side may disconnect in the middle.
                    attacker.run(
                            "timeout",
                            "5",
                            "bash",
                            "-c",
                            "head -c 65536 /dev/urandom >/dev/tcp/$0",
                            target);
                }
            }

            eventually().untilAsserted(mesh::checkAllPeersAreUp);
            eventually().untilAsserted(() -> mesh.checkLookup("rabbit@h1", OptionalInt.of(9101)));
            eventually().untilAsserted(mesh::checkAllAreConverged);
        }
    }

    /// Runs `bin/epmesh` in its own network, where nobody listens.
    private static Finished onNoHost(String... arguments) {
        Hosts.assumePossible();
        List<String> command = new ArrayList<>(List.of("unshare", "--net", "sh", "-c"));
        command.addAll(List.of("ip link set lo up && exec \"$0\" \"$@\""));
        command.addAll(List.of(Peer.commandLine(arguments)));
        return Commands.run(Peer.withApp(new ProcessBuilder(command)));
    }

    private static void checkRefused(Finished finished, int exit, String value) {
        assertThat(finished.exit()).as("%s", finished).isEqualTo(exit);
        checkOneSentence(finished, value);
    }

    // One line that names the value, and at most one more that says how to get help.
    private static void checkOneSentence(Finished finished, String value) {
        assertThat(finished.err().strip()).as("%s", finished).isNotEmpty().contains(value);
        assertThat(finished.err().strip().lines().toList())
                .as("%s", finished)
                .hasSizeLessThanOrEqualTo(2)
                .noneMatch(line -> line.startsWith("\tat ") || line.contains("Exception"));
    }
}
