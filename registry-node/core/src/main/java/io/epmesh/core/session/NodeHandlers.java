package io.epmesh.core.session;

import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.NodeCalls;
import io.epmesh.api.session.Nothing;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// Answers the [NodeCalls]. All sessions share the components.
record NodeHandlers(
        Mesh mesh,
        SessionHooks hooks,
        RefusedNodes refused,
        StoppingNodes stopping,
        ReportedProblems problems) {
    void addTo(Handlers handlers) {
        handlers.add(NodeCalls.REGISTER, this::register);
        handlers.add(NodeCalls.STOPPING, NodeHandlers::stopping);
        handlers.add(NodeCalls.PROBLEMS, this::keepProblems);
    }

    private void register(NodeCalls.Register request, SessionReply<NodeCalls.Registered> reply) {
        Session session = reply.session();
        if (session.registration.isPresent()) {
            throw new IllegalArgumentException("this session has already registered a node");
        }
        SessionRegistration registration = new SessionRegistration(request, reply, this);
        session.registration = Optional.of(registration);
        registration.claim();
    }

    /// Only a node that has registered is asked, so that no client can report that another node is
    /// stopping.
    private static void stopping(boolean isStopping, SessionReply<Nothing> reply) {
        Optional<StoppingNodes.Node> node =
                reply.session().registration.flatMap(SessionRegistration::stopQuery);
        if (node.isEmpty()) {
            reply.fail(ErrorCode.NOT_ALLOWED, "this session has not been asked");
        } else {
            node.get().answered(isStopping);
            reply.now(Nothing.NOTHING);
        }
    }

    /// Stores the reported configuration problems. The session need not hold a registration,
    /// because its node may register through Erlang's own epmd module.
    private void keepProblems(List<ConfigurationProblem> all, SessionReply<Nothing> reply) {
        Session session = reply.session();
        List<ConfigurationProblem> kept =
                session.registrar.mayRegister() ? all : ofMappedNode(all, session.remote());
        boolean hasRoom = problems.put(session.channel(), kept);
        if (kept.isEmpty() && !all.isEmpty()) {
            reply.fail(ErrorCode.NOT_ALLOWED, "only clients that may register can report problems");
        } else if (hasRoom) {
            reply.now(Nothing.NOTHING);
        } else {
            reply.fail(ErrorCode.LIMIT, "too many nodes report problems. Try again later.");
        }
    }

    /// The one problem that a client may report although it may only read. This peer words it, so
    /// that such a client cannot put its own text before the operator.
    private List<ConfigurationProblem> ofMappedNode(
            List<ConfigurationProblem> all, InetAddress client) {
        return all.stream()
                .filter(it -> it.cause().equals(ConfigurationProblem.REGISTER_ALLOW))
                .limit(1)
                .flatMap(it -> mesh.lookup(FullName.parse(it.node()).toString()).stream())
                .filter(entry -> entry.source() == NodeEntry.Source.MAPPING)
                .map(entry -> missingPermission(entry.node(), client))
                .toList();
    }

    private static ConfigurationProblem missingPermission(FullName member, InetAddress client) {
        return new ConfigurationProblem(
                member.toString(),
                ConfigurationProblem.REGISTER_ALLOW,
                member + " cannot connect to containers that are behind a relay",
                "On each peer that it asks, add %s to register-allow, and set relay = module."
                        .formatted(Addresses.text(client)));
    }
}
