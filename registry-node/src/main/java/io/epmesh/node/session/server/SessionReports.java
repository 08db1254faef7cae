package io.epmesh.node.session.server;

import io.epmesh.base.network.Addresses;
import io.epmesh.epmd.requests.Registrar;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.node.mesh.Mesh;
import io.epmesh.node.report.ConfigurationProblem;
import io.epmesh.node.session.protocol.Answer;
import io.epmesh.node.session.protocol.ErrorCode;
import io.epmesh.node.session.protocol.Request;
import io.epmesh.node.session.protocol.SessionHello;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// Takes what the client of one session says about its node. Owned by the session's event loop.
final class SessionReports {
    private final Channel channel;
    private final SessionHello hello;
    private final StoppingNodes stopping;
    private final ReportedProblems problems;
    private final Registrar registrar;
    private final Mesh mesh;
    private Optional<StoppingNodes.Node> node = Optional.empty();

    SessionReports(
            Channel channel,
            SessionHello hello,
            StoppingNodes stopping,
            ReportedProblems problems,
            Registrar registrar,
            Mesh mesh) {
        this.channel = channel;
        this.hello = hello;
        this.stopping = stopping;
        this.problems = problems;
        this.registrar = registrar;
        this.mesh = mesh;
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
        List<ConfigurationProblem> kept = registrar.mayRegister() ? all : ofMappedNode(all);
        boolean hasRoom = problems.put(channel, kept);
        if (kept.isEmpty() && !all.isEmpty()) {
            return Answer.Failure.of(
                    ErrorCode.NOT_ALLOWED, "only clients that may register can report problems");
        }
        return hasRoom
                ? new Answer.Done()
                : Answer.Failure.of(
                        ErrorCode.LIMIT, "too many nodes report problems. Try again later.");
    }

    /// The one problem that a client may report although it may only read. This peer words it, so
    /// that such a client cannot put its own text before the operator.
    private List<ConfigurationProblem> ofMappedNode(List<ConfigurationProblem> all) {
        return all.stream()
                .filter(it -> it.cause().equals(ConfigurationProblem.REGISTER_ALLOW))
                .limit(1)
                .flatMap(it -> mesh.lookup(FullName.parse(it.node()).toString()).stream())
                .filter(entry -> entry.source() == NodeEntry.Source.MAPPING)
                .map(entry -> missingPermission(entry.node()))
                .toList();
    }

    private ConfigurationProblem missingPermission(FullName member) {
        String address = Addresses.text(((InetSocketAddress) channel.remoteAddress()).getAddress());
        return new ConfigurationProblem(
                member.toString(),
                ConfigurationProblem.REGISTER_ALLOW,
                member + " cannot connect to containers that are behind a relay",
                "On each peer that it asks, add %s to register-allow, and set relay = module."
                        .formatted(address));
    }

    private Answer stops(boolean isStopping) {
        if (node.isEmpty()) {
            return Answer.Failure.of(ErrorCode.NOT_ALLOWED, "this session has not been asked");
        }
        node.get().answered(isStopping);
        return new Answer.Done();
    }
}
