package io.epmesh.chaos.scenarios.epmd;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ConstantLookups;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests who may register a name that is in use. Anybody may once its owner has exited, even if the
/// packets that close the connection are lost. Nobody may while the owner lives, whether or not its
/// port answers. A C epmd serves as a control: its refusals prove that the packets were lost.
final class TakenNamesTest {
    private static final int EPMESH = 4369;
    private static final int C_EPMD = 14369;
    private static final int CYCLES = Integer.getInteger("epmesh.taken.cycles", 2_000);
    private static final int WITHHELD = Integer.getInteger("epmesh.taken.withheld", 30);

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Hosts hosts;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Host host;

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(1);
        host = hosts.host(1);
        host.process("epmd", "-port", "" + C_EPMD)
                .redirectError(ProcessBuilder.Redirect.DISCARD) // it logs each refusal
                .start();
        Peer.first(host).awaitEpmd();
        String connect = "exec 3<>/dev/tcp/127.0.0.1/" + C_EPMD;
        eventually().untilAsserted(() -> host.run("bash", "-c", connect).orFail());
    }

    @AfterEach
    void heal() {
        hosts.heal();
    }

    @AfterAll
    static void close() throws Exception {
        if (hosts != null) {
            Path logs = Files.createDirectories(Path.of("target", "logs", "TakenNamesTest"));
            Files.copy(
                    host.directory().resolve("log"),
                    logs.resolve("h1.log"),
                    StandardCopyOption.REPLACE_EXISTING);
            hosts.close();
        }
    }

    @Test
    void name_closedThenRegistered_isNeverRefused() {
        List<String> command = new ArrayList<>(ConstantLookups.inJava(RawCycles.class));
        command.addAll(List.of("" + EPMESH, "" + CYCLES));

        String refused = host.run(command.toArray(String[]::new)).orFail().out().strip();

        assertThat(refused).as("refusals in %d cycles", CYCLES).isEqualTo("0");
    }

    @Test
    void name_ownerKilledAndClosePacketsLost_canBeRegisteredAgain() throws Exception {
        assertThat(refusedWithheld(EPMESH)).isZero();
        assertThat(refusedWithheld(C_EPMD)).isEqualTo(WITHHELD);
    }

    private static int refusedWithheld(int epmdPort) throws Exception {
        int refused = 0;
        for (int i = 0; i < WITHHELD; i++) {
            String name = "withheld" + i;
            Claimant owner = Claimant.register(host, epmdPort, name, 4711);
            assertThat(owner.granted()).isTrue();
            owner.dropPackets(host);
            owner.kill();
            try (Claimant newcomer = Claimant.register(host, epmdPort, name, 4712)) {
                refused += newcomer.granted() ? 0 : 1;
            }
        }
        return refused;
    }

    @Test
    void name_ownerAliveButItsPacketsAreDropped_cannotBeTaken() throws Exception {
        try (Claimant owner = Claimant.register(host, EPMESH, "cutoff", 4711)) {
            owner.dropPackets(host);
            checkNotRobbed("cutoff", 4711);
        }
    }

    @Test
    void name_ownerRegisteredPort0_cannotBeTaken() throws Exception {
        try (Claimant owner = Claimant.register(host, EPMESH, "zero", 0)) {
            assertThat(owner.granted()).isTrue();
            checkNotRobbed("zero", 0);
        }
    }

    @Test
    void name_ownerSuspended_cannotBeTaken() throws Exception {
        try (Claimant owner = Claimant.register(host, EPMESH, "stopped", 4711)) {
            owner.signal("STOP");
            checkNotRobbed("stopped", 4711);
        }
    }

    @Test
    void name_ownerListensOnAnotherAddress_cannotBeTaken() throws Exception {
        String address = "{" + host.address().replace('.', ',') + "}";
        try (ErlangNode node =
                ErlangNode.start(
                        host, "aside", 9101, "-kernel", "inet_dist_use_interface", address)) {
            checkNotRobbed("aside", 9101);
            Commands.run("kill", "-STOP", "" + node.pid()).orFail();
            checkNotRobbed("aside", 9101);
        }
    }

    private static void checkNotRobbed(String name, int port) throws Exception {
        try (Claimant newcomer = Claimant.register(host, EPMESH, name, 4712)) {
            assertThat(newcomer.granted()).isFalse();
        }
        Mesh.checkLookup(host, name, OptionalInt.of(port));
    }
}
