package io.epmesh.epmd.nodes;

import io.epmesh.epmd.nodes.NodeRecord.Naming;
import java.util.OptionalLong;

/// The result of a liveness check of a node that has no EPMD connection. The constants are ordered
/// from the strongest evidence of life to the weakest.
enum ProbeOutcome {
    /// The node's recorded socket still listens, or the node has replied with its name and
    /// creation.
    PROVEN,
    /// The kernel accepts connections at the node's port, but no program responds, as with a paused
    /// node.
    SILENT,
    /// The check could not be made, for example because this process is out of file descriptors.
    UNCHECKED,
    /// A program at the node's port responds as the node would, but has not proven its identity.
    PLAUSIBLE,
    /// There is no evidence that the node is alive, and none that it has exited.
    UNKNOWN,
    /// Nothing listens at the node's port, or the listener is not this node.
    GONE;

    static ProbeOutcome of(ProbeReply reply, NodeRecord node) {
        return switch (reply) {
            case ProbeReply.Named named -> ofName(named, node);
            case ProbeReply.Unnamed.SILENT -> SILENT;
            case ProbeReply.Unnamed.NOT_TRIED -> UNCHECKED;
            case ProbeReply.Unnamed.DECLINED -> PLAUSIBLE;
            // A disconnect alone is weak evidence: a proxy in front of a node that has exited also
            // accepts and then disconnects.
            case ProbeReply.Unnamed.DISCONNECTED ->
                    node.naming() == Naming.DECLINED || node.isListed() ? PLAUSIBLE : UNKNOWN;
            case ProbeReply.Unnamed.CLOSED, ProbeReply.Unnamed.UNREACHABLE -> GONE;
        };
    }

    private static ProbeOutcome ofName(ProbeReply.Named reply, NodeRecord node) {
        NodeIdentity known = node.identity();
        if (!reply.name().equals(node.name().withoutHost().value())) {
            return GONE;
        }
        boolean isKnown =
                reply.creation().equals(OptionalLong.of(known.creation()))
                        && known.host().map(reply.host()::equals).orElse(true);
        // Also accept a creation that was assigned after the recorded identity. The previous peer
        // process may have given the record to a restarted node, and exited before it could probe
        // that node and update the identity.
        long creation = reply.creation().orElse(0);
        boolean isSuccessor =
                known.creation() < creation && creation <= node.registration().creation();
        if (isKnown || isSuccessor) {
            return PROVEN;
        }
        return known.isVerified() ? GONE : PLAUSIBLE;
    }
}
