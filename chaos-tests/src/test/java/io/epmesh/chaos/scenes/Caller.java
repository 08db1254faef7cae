package io.epmesh.chaos.scenes;

import io.epmesh.chaos.hosts.ErlangNode;
import java.io.IOException;
import java.util.Optional;

/// A hidden node that connects to targets, each time with a new connection.
record Caller(ErlangNode node) {
    /// The network over which it connects; empty if it does not. A connection within one host
    /// counts as loopback, whichever address it has.
    Optional<Network> connect(Call call) throws IOException, InterruptedException {
        // The target says where the connection comes from, since a peer may have forwarded it.
        String connect =
                """
                T = '%s', case rpc:call(T, net_kernel, node_info, [node(), address]) of \
                {ok, {net_address, {From, _}, _, _, _}} -> disconnect_node(T), inet:ntoa(From); \
                {badrpc, nodedown} -> pang end.\
                """
                        .formatted(call.target().name());
        String answer = node.eval(connect);
        if (answer.equals("pang")) {
            return Optional.empty();
        }
        if (!answer.matches("\"[0-9.]+\"")) {
            throw new AssertionError("%s: %s (expected: an address)".formatted(call, answer));
        }
        return Optional.of(
                call.isLocal() ? Network.LOOPBACK : Network.of(answer.replace("\"", "")));
    }
}
