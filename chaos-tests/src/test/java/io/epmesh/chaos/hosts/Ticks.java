package io.epmesh.chaos.hosts;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// Simulates the ticks with which Erlang nodes detect a silent connection. A short `net_ticktime`
/// would also end healthy connections on a busy machine. So unless timing is being tested, nodes
/// get a very long `net_ticktime`, and the test itself sends ticks to the connections that a relay
/// stalls.
public final class Ticks {
    /// A `net_ticktime` whose first tick, at a quarter of it, comes after [Polling#HANG].
    public static final String NEVER = "" + Polling.HANG.multipliedBy(5).toSeconds();

    /// The `net_ticktime` of nodes that must notice a cut, with the help of [#passWhereStalled].
    public static final String SHORT = Timing.DECIDES ? "4" : NEVER;

    /// The `net_setuptime` that goes with [#SHORT]. Ticks pile up while a cut holds a handshake. If
    /// it were held for a whole `net_ticktime`, the connection would time out as soon as it is up,
    /// and the `global` servers of both nodes could then restart their exchange for ever. Plain
    /// Erlang does the same behind a firewall that drops packets.
    public static final String SHORT_SETUP = Timing.DECIDES ? "3" : "" + Polling.HANG.toSeconds();

    private Ticks() {}

    /// An expression that sends five of `net_kernel`'s tick messages to the connection to `node`.
    /// The first tick only records how much has arrived, and four more without input close it.
    private static String ticks(String node) {
        return """
        [Owner ! {whereis(net_kernel), tick} || lists:member('%1$s', nodes(connected)), \
        {ok, Owner} <- [net_kernel:node_info('%1$s', owner)], _ <- lists:seq(1, 5)].\
        """
                .formatted(node);
    }

    /// Simulates a tick timeout on each node whose incoming traffic a relay stalls.
    ///
    /// @param hosts the hosts that run a peer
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
                if (cable.path("relay").asString().equals(hosts.get(i).name())) {
                    passIfStalled(nodes, cable, "toTarget", "source", "target");
                    passIfStalled(nodes, cable, "toSource", "target", "source");
                }
            }
        }
    }

    private static void passIfStalled(
            Collection<ErlangNode> nodes, JsonNode cable, String direction, String from, String to)
            throws IOException, InterruptedException {
        if (!cable.path(direction).path("effect").asString().equals("stall")) {
            return;
        }
        for (ErlangNode node : nodes) {
            if (node.fullName().equals(cable.path(to).asString())) {
                node.eval(ticks(cable.path(from).asString()));
            }
        }
    }
}
