package io.epmesh.api.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.gossip.discovery.NetworkReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The fields of a status that only some peers send.
class StatusCodecTest {
    @Test
    void status_withAStackAndOtherKeys_isReadAsWritten() {
        var stack =
                new NetworkReport.Stack(
                        List.of("TCP", "GMS"),
                        List.of(Samples.ID_1),
                        Samples.NOT_JOINED.problems());
        var network = new NetworkReport(List.of(), List.of("192.0.2.9"), Optional.of(stack));
        Status status =
                new Status(
                        Samples.ID_1,
                        true,
                        List.of(),
                        List.of(),
                        DivergenceTimes.Summary.NONE,
                        network);

        assertThat(PeerCalls.STATUS.decodeAnswer(PeerCalls.STATUS.encodeAnswer(1, status)))
                .isEqualTo(status);
    }
}
