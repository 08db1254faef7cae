package io.epmesh.node.session.server;

import io.epmesh.epmd.requests.Registrar;
import io.epmesh.node.report.ConfigurationProblem;
import io.epmesh.node.session.protocol.Answer;
import io.epmesh.node.session.protocol.ErrorCode;
import io.epmesh.node.session.protocol.Request;
import io.epmesh.node.session.protocol.SessionHello;
import io.netty.channel.Channel;
import java.util.List;
import java.util.Optional;

/// Takes what the client of one session says about its node. Owned by the session's event loop.
final class SessionReports {
    private final Channel channel;
    private final SessionHello hello;
    private final StoppingNodes stopping;
    private final ReportedProblems problems;
    private final Registrar registrar;
    private Optional<StoppingNodes.Node> node = Optional.empty();

    SessionReports(
            Channel channel,
            SessionHello hello,
            StoppingNodes stopping,
            ReportedProblems problems,
            Registrar registrar) {
        this.channel = channel;
        this.hello = hello;
        this.stopping = stopping;
        this.problems = problems;
        this.registrar = registrar;
    }

    /// Makes the node available for the stop query at shutdown. This happens only after its
    /// registration, so that no client can report that another node is stopping.
    void registered(String name) {
        if (hello.answersStopQuery()) {
            node = Optional.of(stopping.add(name, channel));
        }
    }

    /// @throws IllegalArgumentException if the report is not valid
    Answer take(Request.Report report) {
        return switch (report) {
            case Request.Stopping(boolean isStopping) -> stops(isStopping);
            case Request.ConfigurationProblems(List<ConfigurationProblem> all) -> keep(all);
        };
    }

    /// Stores the reported configuration problems. The session need not hold a registration,
    /// because its node may register through Erlang's own epmd module.
    private Answer keep(List<ConfigurationProblem> all) {
        if (!registrar.mayRegister()) {
            return Answer.Failure.of(
                    ErrorCode.NOT_ALLOWED, "only clients that may register can report problems");
        }
        return problems.put(channel, all)
                ? new Answer.Done()
                : Answer.Failure.of(
                        ErrorCode.LIMIT, "too many nodes report problems. Try again later.");
    }

    private Answer stops(boolean isStopping) {
        if (node.isEmpty()) {
            return Answer.Failure.of(ErrorCode.NOT_ALLOWED, "this session has not been asked");
        }
        node.get().answered(isStopping);
        return new Answer.Done();
    }
}
