package io.epmesh.doctor;

import static io.epmesh.doctor.inspection.FakeInspector.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The host `device` has a node at 192.0.2.2:9100, and no open port unless a test opens one.
final class UnreachableHostsTest {
    private static final String ID = "2".repeat(32);

    private final FakeInspector inspector = new FakeInspector();

    UnreachableHostsTest() {
        inspector.listed.put(
                Scope.MESH, List.of(Entries.entry(9100, NodeEntry.State.UP, Optional.of(ID))));
    }

    @Test
    void hostThatOnlyDialsOut_isNamed_withOrWithoutARelay() {
        for (int relayPort : List.of(0, 4372)) {
            assertThat(check(PeerEntry.State.UP, relayPort))
                    .singleElement()
                    .matches(it -> it.text().endsWith("cannot connect to nodes on device"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4369, 4372, 9100})
    void hostWithAnOpenPort_isNotNamed(int port) {
        inspector.open.add(at("192.0.2.2", port));
        assertThat(check(PeerEntry.State.UP, 4372)).isEmpty();
    }

    @Test
    void hostWhoseSecondNodeIsReached_isNotNamed() {
        inspector.listed.put(
                Scope.MESH,
                List.of(
                        Entries.entry(9100, NodeEntry.State.UP, Optional.of(ID)),
                        Entries.entry(9101, NodeEntry.State.UP, Optional.of(ID))));
        inspector.open.add(at("192.0.2.2", 9101));
        assertThat(check(PeerEntry.State.UP, 0)).isEmpty();
    }

    @Test
    void hostThatIsDownOrHasNoNodes_isNotNamed() {
        assertThat(check(PeerEntry.State.ORPHANED, 0)).isEmpty();
        inspector.listed.clear();
        assertThat(check(PeerEntry.State.UP, 0)).isEmpty();
    }

    private List<CheckResult> check(PeerEntry.State state, int relayPort) {
        PeerEntry device =
                new PeerEntry(
                        ID,
                        List.of("device"),
                        state,
                        List.of("192.0.2.2"),
                        4369,
                        "192.0.2.2:4370",
                        "1",
                        1,
                        1,
                        Optional.empty(),
                        false,
                        relayPort,
                        List.of(),
                        List.of());
        List<PeerEntry> peers = List.of(Entries.self(), device);
        CheckResults results = new CheckResults();
        new UnreachableHosts(inspector, results)
                .check(peers, ClosedRelayPort.among(peers, inspector));
        return results.all();
    }
}
