package io.epmesh.doctor.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.PeerEntry;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DuplicateHostNamesTest {
    private final CheckResults results = new CheckResults();

    @Test
    void check_twoHostsOfOneName_isWrong() {
        DuplicateHostNames.check(
                List.of(h1("192.0.2.10", PeerEntry.State.UP), h1("192.0.2.9", PeerEntry.State.UP)),
                results);

        assertThat(results.all())
                .singleElement()
                .matches(it -> !it.isOk())
                .extracting(CheckResult::text)
                .asString()
                .startsWith("2 hosts are named h1 (192.0.2.9, 192.0.2.10)");
    }

    @Test
    void check_peersOfOneHostAndTheirPredecessor_findsNothing() {
        PeerEntry up = h1("192.0.2.1", PeerEntry.State.UP);

        DuplicateHostNames.check(
                List.of(up, up, h1("192.0.2.9", PeerEntry.State.ORPHANED)), results);

        assertThat(results.all()).isEmpty();
    }

    private static PeerEntry h1(String address, PeerEntry.State state) {
        return new PeerEntry(
                "0".repeat(32),
                List.of("h1"),
                state,
                List.of(address),
                4369,
                address + ":4370",
                "1",
                1,
                0,
                Optional.empty(),
                false,
                0,
                List.of(),
                List.of());
    }
}
