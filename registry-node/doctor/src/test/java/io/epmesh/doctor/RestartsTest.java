package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestartsTest {
    /// The expected explanation. Only the relay on h3 reports this reason.
    private static final String REASON =
            "c@h3 -> a@h1 would end: the caller connected without the Erlang client";

    private final CheckResults results = new CheckResults();
    private final Restarts restarts =
            new Restarts(
                    List.of(
                            cable("h1", "a@h1", "b@h2", true),
                            cable("h2", "a@h1", "b@h2", true),
                            cable("h1", "c@h3", "a@h1", false),
                            cable("h3", "c@h3", "a@h1", false)),
                    results);

    @Test
    void ofHost_countsOnlyItsOwnCables() {
        restarts.ofHost("h1", true);

        assertThat(results.all())
                .map(CheckResult::text)
                .containsExactly(
                        "connections between nodes that survive a restart of this peer: 1",
                        "connections between nodes that end if this peer stops: 1",
                        REASON);
    }

    @Test
    void ofHost_whereAllSurvive_doesNotWarn() {
        restarts.ofHost("h2", true);

        assertThat(results.all())
                .map(CheckResult::text)
                .singleElement()
                .asString()
                .contains("survive");
    }

    @Test
    void ofNode_namesEachOtherNodeOnce() {
        restarts.ofNode("a@h1");

        assertThat(results.all())
                .map(CheckResult::text)
                .containsExactly(
                        "its connections to b@h2 survive a restart of the peers",
                        "its connections to c@h3 end if a peer that carries them stops",
                        REASON);
    }

    private static CableEntry cable(String relay, String source, String target, boolean resumable) {
        return new CableEntry(
                relay,
                new CableView(
                        source,
                        target,
                        CableView.State.JOINED,
                        Treatment.OPEN,
                        Duration.ZERO,
                        0,
                        0,
                        resumable,
                        relay.equals("h3")
                                ? NotResumableReason.SOURCE_WITHOUT_CLIENT
                                : NotResumableReason.UNKNOWN));
    }
}
