package io.epmesh.core.session;

import static io.epmesh.api.session.CallTableTest.frame;
import static io.epmesh.api.session.CallTableTest.golden;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.Tokens;
import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.session.CallTableTest;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.NodeCalls;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.Welcome;
import io.epmesh.core.mesh.FakeMesh;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SessionReportsTest {
    private static final ConfigurationProblem COOKIE =
            new ConfigurationProblem("a@b", "cookie", "no", "do");

    private final FakeRegistrar registrar = new FakeRegistrar();
    private final List<SessionClient> clients = new ArrayList<>();
    private final MeshSessions sessions =
            new MeshSessions(
                    new FakeMesh(),
                    new FakeMesh().hooks(),
                    () -> Welcome.of(Samples.ID_1, "epmesh", "0.1.0"),
                    List::of,
                    new SessionAccess(_ -> true, _ -> true, Tokens.OPERATOR));

    @AfterEach
    void close() {
        clients.forEach(SessionClient::close);
    }

    @Test
    void frames_golden_bothWays() throws IOException {
        CallTableTest.assertGolden("stopping", Request.of(NodeCalls.STOPPING, true));
        CallTableTest.assertGolden("mistakes", Request.of(NodeCalls.PROBLEMS, List.of(COOKIE)));
        CallTableTest.assertGolden(
                "check-mapping",
                Request.of(MappingCalls.CHECK, new MappingCalls.Check("a@b", 0x80000001L)));
        byte[] left = MeshCodec.encodeLeft().encode();
        assertThat(left).isEqualTo(golden("left", left));
        byte[] shutdown = MeshCodec.encodeShutdown().encode();
        assertThat(shutdown).isEqualTo(golden("shutdown", shutdown));
        byte[] checked = MappingCalls.CHECK.encodeAnswer(1, true).encode();
        assertThat(checked).isEqualTo(golden("answer-check-mapping", checked));
        byte[] query = MeshCodec.encodeStopQuery().encode();
        assertThat(query).isEqualTo(golden("stop-question", query));
    }

    @Test
    void problems_atAllLimits_fitAFrame_andEndWithTheirSession() {
        String longest = Character.toString(0x1f600).repeat(ReportedProblems.MAX_CHARACTERS);
        ConfigurationProblem large = new ConfigurationProblem("a@b", "cookie", longest, longest);
        for (int i = 0; i < ReportedProblems.MAX_SESSIONS; i++) {
            assertThat(report(nCopies(ReportedProblems.MAX_PER_SESSION, large)).answer(1))
                    .isEqualTo(Nothing.NOTHING);
        }
        Readiness all = Samples.withProblems(Samples.NOT_JOINED, sessions.problems());
        Frame frame = PeerCalls.READINESS.encodeAnswer(1, all);
        assertThat(frame.fits()).isTrue();
        assertThat(PeerCalls.READINESS.decodeAnswer(frame)).isEqualTo(all);
        assertThat(report(List.of(COOKIE)).error(1)).isEqualTo(ErrorCode.LIMIT);

        close();
        assertThat(sessions.problems()).isEmpty();
        report(List.of(COOKIE));
        assertThat(sessions.problems()).containsExactly(COOKIE);
    }

    @Test
    void problems_invalid_areRefused() {
        for (List<ConfigurationProblem> bad :
                List.of(
                        nCopies(9, COOKIE),
                        List.of(new ConfigurationProblem("a", "cookie", "no", "do")),
                        List.of(new ConfigurationProblem("a@b", "", "no", "do")),
                        List.of(
                                new ConfigurationProblem(
                                        "a@b", "cookie", "x".repeat(501), "do")))) {
            assertThat(report(bad).error(1)).isEqualTo(ErrorCode.BAD_ARGUMENT);
        }
        assertThat(sessions.problems()).isEmpty();
    }

    @Test
    void reports_ofAClientThatMayOnlyRead_areRefused() {
        registrar.allowed = false;
        SessionClient reader = report(List.of(COOKIE));
        assertThat(reader.error(1)).isEqualTo(ErrorCode.NOT_ALLOWED);
        reader.send(2, Request.of(NodeCalls.STOPPING, true));
        assertThat(reader.error(2)).isEqualTo(ErrorCode.NOT_ALLOWED);
        assertThat(sessions.problems()).isEmpty();
    }

    private SessionClient report(List<ConfigurationProblem> problems) {
        SessionClient client = new SessionClient(sessions, registrar);
        clients.add(client);
        client.send(1, Request.of(NodeCalls.PROBLEMS, problems));
        return client;
    }
}
