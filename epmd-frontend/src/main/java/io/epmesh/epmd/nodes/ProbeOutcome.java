package io.epmesh.epmd.nodes;

import io.epmesh.epmd.nodes.NodeRecord.Naming;
import java.util.OptionalLong;

/// What a check says about a node without a connection, the best first.
enum ProbeOutcome {
    /// Its socket still listens, or it has given its name and creation.
    PROVEN,
    /// Something listens at its port and does not run, like a paused node.
    SILENT,
    /// This process is out of descriptors.
    UNCHECKED,
    /// Something runs at its port, and behaves as the node would.
    PLAUSIBLE,
    /// There is no sign of it, and no sign of its end.
    UNKNOWN,
    /// Nothing listens, or something else does.
    GONE;

    static ProbeOutcome of(ProbeReply reply, NodeRecord node) {
        return switch (reply) {
            case ProbeReply.Named named -> ofName(named, node);
            case ProbeReply.Unnamed.SILENT -> SILENT;
            case ProbeReply.Unnamed.NOT_TRIED -> UNCHECKED;
            case ProbeReply.Unnamed.DECLINED -> PLAUSIBLE;
            // A proxy whose node has ended disconnects too.
            case ProbeReply.Unnamed.DISCONNECTED ->
                    node.naming() == Naming.DECLINED || node.isListed() ? PLAUSIBLE : UNKNOWN;
            case ProbeReply.Unnamed.CLOSED, ProbeReply.Unnamed.UNREACHABLE -> GONE;
        };
    }

    private static ProbeOutcome ofName(ProbeReply.Named reply, NodeRecord node) {
        Identity known = node.identity();
        if (!reply.name().equals(node.name().withoutHost().value())) {
            return GONE;
        }
        boolean isKnown =
                reply.creation().equals(OptionalLong.of(known.creation()))
                        && known.host().map(reply.host()::equals).orElse(true);
        // An earlier peer may have given the record to a successor, and ended before it could ask.
        long creation = reply.creation().orElse(0);
        boolean isHeir = known.creation() < creation && creation <= node.registration().creation();
        if (isKnown || isHeir) {
            return PROVEN;
        }
        return known.isVerified() ? GONE : PLAUSIBLE;
    }
}
