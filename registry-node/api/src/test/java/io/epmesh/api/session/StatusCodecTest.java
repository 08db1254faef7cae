package io.epmesh.api.session;

import static io.epmesh.api.session.CallTableTest.frame;
import static io.epmesh.api.session.CallTableTest.golden;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.gossip.discovery.NetworkReport;
import java.io.IOException;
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

    @Test
    void decodeAnswer_statusOfAnEarlierVersion_hasFewerFields() throws IOException {
        Frame frame = frame(golden("answer-status-0.1", new byte[0]));
        Status full = Samples.DIVERGED;
        List<Status.Group> bare =
                full.groups().stream()
                        .map(group ->
                                new Status.Group(
                                        group.digest(),
                                        group.peers().stream().map(StatusCodecTest::bare).toList()))
                        .toList();

        assertThat(PeerCalls.STATUS.decodeAnswer(frame))
                .isEqualTo(
                        new Status(
                                full.self(),
                                false,
                                bare,
                                full.silent(),
                                DivergenceTimes.Summary.NONE));
    }

    @Test
    void decodeAnswer_statusThatEndsBeforeOtherKeys_namesNone() throws IOException {
        Frame frame = frame(golden("answer-status-0.4", new byte[0]));

        assertThat(PeerCalls.STATUS.decodeAnswer(frame)).isEqualTo(Samples.DIVERGED);
    }

    private static Status.PeerRef bare(Status.PeerRef peer) {
        return new Status.PeerRef(peer.id(), peer.host());
    }
}
