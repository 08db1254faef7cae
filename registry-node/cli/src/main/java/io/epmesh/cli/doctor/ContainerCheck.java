package io.epmesh.cli.doctor;

import io.epmesh.cli.doctor.report.CheckResult;
import io.epmesh.cli.doctor.report.CheckResults;
import io.epmesh.names.NodeEntry;
import java.net.InetSocketAddress;

/// Checks the route to a node in a container, whose address may be valid only on the container's
/// host.
record ContainerCheck(NodeEntry entry, PortCheck ports, CheckResults results) {
    private static final String STEP = "container";
    private static final String REMEDIES =
            "set relay = module on the peers of both hosts, so that they carry the connections of nodes with the Erlang client; or name the node by its host's address,"
                    + " and publish its port under the same number";

    /// Reports the route through this host's relay, which nodes with the Erlang client use.
    ///
    /// @param isOrdinaryToo whether the node is also reachable without the Erlang client
    void throughRelay(CheckResult reached, boolean isOrdinaryToo) {
        results.add(reached);
        if (!reached.isOk()) {
            results.wrong(
                    STEP,
                    "the relay does not reach %s at %s".formatted(entry.node(), entry.address()),
                    "open the relay-port of its host to this one, and " + REMEDIES);
            return;
        }
        results.note(
                STEP,
                "nodes with the Erlang client connect through the peers",
                isOrdinaryToo
                        ? "'epmesh cables' says which connections survive a restart of a peer"
                        : "from other networks, nodes without it find no epmd in a container:"
                                + " they need 'epmesh env'"
                                + " if the node has its container's host name, or relay = all"
                                + " there if it has its host's");
    }

    /// Checks a direct connection, which nodes with the Erlang client use if this host has no
    /// relay.
    ///
    /// @param isHere whether the container is on this host
    void directly(InetSocketAddress address, boolean isHere) {
        CheckResult reached =
                ports.identify(
                        "distribution port",
                        address,
                        "let the node listen on that address (inet_dist_use_interface), and open its port to this host");
        results.add(reached);
        String text =
                "%s is not an address of the node's host; other hosts cannot reach it if it is in a bridge network, or behind NAT without a forwarded port"
                        .formatted(entry.address());
        if (isHere) {
            results.note(STEP, text, REMEDIES);
        } else if (!reached.isOk()) {
            results.wrong(STEP, text, REMEDIES);
        }
    }
}
