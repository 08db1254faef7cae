package io.epmesh.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.chaos.check.Checker;
import io.epmesh.chaos.check.Verdict;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.workloads.Workloads;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkloadsTest {
    @Test
    void workload_unknownName_isRejectedWithTheValidNames() {
        assertThatThrownBy(() -> Workloads.named("gold"))
                .hasMessage("--workload: gold (expected: one of %s)".formatted(Workloads.names()));
    }

    @Test
    void workloadNames_matchTheListInTheShellScript() throws Exception {
        String words = "chaos_workloads=\"" + String.join(" ", Workloads.names()) + "\"";
        assertThat(Files.readString(Peer.ROOT.resolve("bin/test-lib/chaos.sh"))).contains(words);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--nemesis gold",
                "--hosts 2",
                "--time 0s",
                "--time 4",
                "--seed -1",
                "--seed",
                "--from 9s",
                "--limit report",
                "--check /nowhere"
            })
    void flag_invalid_isNamedInTheError(String line) {
        String[] words = line.split(" ", -1);
        assertThatThrownBy(() -> new ChaosFlags(words)).hasMessageContaining(words[0]);
    }

    @Test
    void emptyHistory_everyChecker_isInconclusive() {
        for (String name : Workloads.names()) {
            List<Checker> checkers = Workloads.named(name).checkers();
            assertThat(checkers)
                    .as(name)
                    .allSatisfy(checker ->
                            assertThat(checker.check(List.of()).verdict())
                                    .isEqualTo(Verdict.UNKNOWN));
            assertThat(new HashSet<>(checkers)).as(name).hasSameSizeAs(checkers);
        }
    }
}
