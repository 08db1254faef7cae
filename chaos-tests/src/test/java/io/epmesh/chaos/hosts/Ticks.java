package io.epmesh.chaos.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/// The clock by which nodes notice a silent connection. A short `net_ticktime` also ends healthy
/// connections on a busy machine. So except in the timing run, nodes get a time that never passes,
/// and the test sends the ticks to the connections that a relay holds back.
public final class Ticks {
    /// A `net_ticktime` whose first tick, at a quarter of it, comes after [Polling#HANG].
    public static final String NEVER = "" + Polling.HANG.multipliedBy(5).toSeconds();

    /// The `net_ticktime` of nodes that must notice a cut, with the help of [#passWhereStalled].
    public static final String SHORT = Timing.DECIDES ? "4" : NEVER;

    private Ticks() {}

    /// Sends what `net_kernel` does. A connection gives up after four ticks without input, and the
    /// first tick only notes how much has arrived.
    private static String ticks(String node) {
        return """
        [Owner ! {whereis(net_kernel), tick} || lists:member('%1$s', nodes(connected)), \
        {ok, Owner} <- [net_kernel:node_info('%1$s', owner)], _ <- lists:seq(1, 5)].\
        """
                .formatted(node);
    }

    /// Lets `net_ticktime` pass for each node that a relay keeps from hearing another.
    ///
    /// @param hosts those with a peer
    public static void passWhereStalled(List<Host> hosts, Collection<ErlangNode> nodes)
            throws IOException, InterruptedException {
        if (Timing.DECIDES) {
            return;
        }
        List<JsonNode> answers = hosts.stream().map(host -> host.api("cables")).toList();
        if (answers.stream().anyMatch(answer -> answer.path("cuts").isEmpty())) {
            return; // a cut or a fix is still on its way
        }
        for (int i = 0; i < hosts.size(); i++) {
            for (JsonNode cable : answers.get(i).path("cables")) {
                // What a peer reports of other relays may be old.
                if (cable.path("relay").asText().equals(hosts.get(i).name())) {
                    passIfStalled(nodes, cable, "toTarget", "source", "target");
                    passIfStalled(nodes, cable, "toSource", "target", "source");
                }
            }
        }
    }

    private static void passIfStalled(
            Collection<ErlangNode> nodes, JsonNode cable, String direction, String from, String to)
            throws IOException, InterruptedException {
        if (!cable.path(direction).path("effect").asText().equals("stall")) {
            return;
        }
        for (ErlangNode node : nodes) {
            if (node.fullName().equals(cable.path(to).asText())) {
                node.eval(ticks(cable.path(from).asText()));
            }
        }
    }
}
