package io.epmesh.chaos.scenarios.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.scenarios.commands.RelayedPair.Caller;
import io.epmesh.chaos.scenarios.commands.RelayedPair.Name;
import io.epmesh.chaos.scenarios.commands.RelayedPair.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Like [PangTest], for nodes in containers, behind firewalls, and on a host without a peer.
@SuppressWarnings("NullAway.Init") // JUnit runs start first
final class RelayedPangTest {
    private static RelayedHosts relayed;

    @BeforeAll
    static void start(@TempDir Path files) throws Exception {
        relayed = RelayedHosts.start(ErlangClient.install(files.resolve("lib")));
    }

    @AfterAll
    static void stop() throws IOException {
        if (relayed != null) {
            relayed.close();
        }
    }

    static LongStream seeds() {
        return PangTest.seedsOf("1..1", "1..40");
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void generatedPair_doctorAgreesWithThePing(long seed) throws Exception {
        var _ = compare(RelayedPair.of(seed));
    }

    @Test
    void containerNamedByItsHostsAddress_fromADockerHost_isOk() throws Exception {
        RelayedPair pair =
                new RelayedPair(
                        Caller.DOCKER_HOST, Target.CONTAINER_OF_HOST, Name.HOST_ADDRESS, false);
        assertThat(compare(pair).pong()).isTrue();
    }

    @Test
    void containerOnLoopback_fromAnotherHost_isToldToListen() throws Exception {
        RelayedPair pair =
                new RelayedPair(Caller.HOST, Target.CONTAINER_OF_HOST, Name.OWN_NAME, true);
        RelayedHosts.Answers answers = compare(pair);
        assertThat(answers.pong()).isFalse();
        assertThat(answers.doctor().out()).contains("inet_dist_use_interface");
    }

    private static RelayedHosts.Answers compare(RelayedPair pair) throws Exception {
        RelayedHosts.Answers answers = relayed.ask(pair);
        String story = "%s%n%s".formatted(pair, answers);
        String out = answers.doctor().out();
        assertThat(answers.doctor().exit()).as(story).isEqualTo(answers.pong() ? 0 : 1);
        assertThat(out).as(story).contains(answers.pong() ? "Nodes with -" : "No node of");
        assertThat(out).as(story).doesNotContain("relay = module");
        if (pair.caller() != Caller.MEMBER_WITHOUT_RELAY) {
            assertThat(out).as(story).doesNotContain("register-allow", "open ");
        }
        return answers;
    }
}
