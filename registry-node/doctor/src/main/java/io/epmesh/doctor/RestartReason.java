package io.epmesh.doctor;

import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.api.report.Words;

/// Explains to the user why a relayed connection would not survive a restart of a peer, and how to
/// fix that.
record RestartReason(String cause, String remedy) {
    static RestartReason of(NotResumableReason obstacle) {
        return switch (obstacle) {
            case UNKNOWN ->
                    new RestartReason(
                            "a peer on the way does not say why",
                            "check with 'epmesh cables' that it answers");
            case SOURCE_WITHOUT_CLIENT ->
                    new RestartReason(
                            "the caller connected without the Erlang client",
                            "start both nodes after: " + Words.CLIENT_LINE);
            case SOURCE_DECLINED ->
                    new RestartReason(
                            "the caller's client did not ask for resumption",
                            "see 'resume' in epmesh:info() there. Tools and hidden"
                                    + " nodes need EPMESH_RESUME=true. The caller must also be"
                                    + " registered, and have fewer than 1,024 streams");
            case TARGET_WITHOUT_PORT ->
                    new RestartReason(
                            "the called node has registered without resumption",
                            "it needs the Erlang client."
                                    + " If it has that, see 'resume' in epmesh:info() there."
                                    + " Tools and hidden nodes need EPMESH_RESUME=true");
            case TARGET_NOT_REGISTERED ->
                    new RestartReason(
                            "the called node was reached by a mapping or a static"
                                    + " port, not by its registration",
                            "run a peer with a relay on its host, and give the node"
                                    + " the Erlang client");
            case TARGET_PEER_AWAY ->
                    new RestartReason(
                            "the called node's peer was down or restarting when they"
                                    + " connected",
                            "connect the two nodes again");
            case TARGET_WITHOUT_RELAY ->
                    new RestartReason(
                            "the called node's peer has no relay",
                            "set relay = module there, which carries the connections of nodes with the Erlang client");
            case TARGET_IN_OTHER_NETWORK ->
                    new RestartReason(
                            "the called node is named by an address at which its"
                                    + " relay does not listen",
                            "name it by its host's name, or by its peer's" + " gossip-address");
            case TARGET_DECLINED ->
                    new RestartReason(
                            "the called node checks its callers' addresses, or does"
                                    + " not listen at the address from which it reaches its peer",
                            "look for check_ip, inet_dist_use_interface, or TLS with"
                                    + " net_kernel:allow/1");
            case TARGET_FULL ->
                    new RestartReason(
                            "the called node already had 1,024 resumable connections",
                            "set EPMESH_RESUME=false for callers that need none");
            case PORT_NOT_REACHED ->
                    new RestartReason(
                            "the called node's second port did not answer its peer",
                            "let the peer reach all ports of the node's address, and"
                                    + " connect the two nodes again");
        };
    }
}
