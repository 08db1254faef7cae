package io.epmesh.epmd.nodes;

import io.epmesh.base.system.ListeningSockets.Listener;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// The state of one probe of a node. A probe first lists the sockets that listen at the node's
/// port. If that is not conclusive, it connects to each of their addresses in turn.
final class NodeProbe {
    private static final int MAX_ADDRESSES = 64;

    enum Purpose {
        /// Learns the full name of a registered node. If several sockets listen at the node's port,
        /// it also learns which address is the node's.
        NAME,
        /// Finds out whether a node without a connection is alive.
        CHECK
    }

    final long number;
    final Purpose purpose;
    final long begunAt;

    /// The addresses that remain to be tried. The current connection attempt is to the first.
    final Deque<InetAddress> addresses = new ArrayDeque<>();

    final List<ProbeOutcome> outcomes = new ArrayList<>();

    /// Whether several sockets listen at the port, on different addresses. The probe must then ask
    /// each for its name to find the right node.
    boolean isShared;

    /// Whether the listening socket that the node's record names has closed.
    boolean hasLostSocket;

    boolean isDeclined;

    NodeProbe(long number, Purpose purpose, long begunAt) {
        this.number = number;
        this.purpose = purpose;
        this.begunAt = begunAt;
    }

    /// Fills `addresses` with the addresses at which the node may listen, the likeliest first.
    void chooseAddresses(NodeRecord node, Optional<List<Listener>> listeners) {
        InetAddress source = node.registration().source();
        List<Listener> seen = listeners.orElse(List.of());
        LinkedHashSet<InetAddress> all = new LinkedHashSet<>();
        for (Listener each : seen) {
            InetAddress address = each.address();
            boolean isAny = address.isAnyLocalAddress();
            if (isAny) {
                all.addFirst(source);
            }
            if (!isAny || address.getClass() != source.getClass()) {
                all.add(each.dialAddress());
            }
        }
        if (listeners.isEmpty() || (seen.isEmpty() && purpose == Purpose.NAME)) {
            all.add(source);
        }
        node.boundTo().filter(all::contains).ifPresent(all::addFirst);
        all.stream().limit(MAX_ADDRESSES).forEach(addresses::add);
        isShared = seen.size() > 1;
    }

    /// The strongest evidence of life found at any address. If the node's recorded socket has
    /// closed, anything less than `PROVEN` counts as `GONE`: a silent listener may then be a new
    /// node that is starting at the same port.
    ProbeOutcome outcome() {
        ProbeOutcome best = outcomes.isEmpty() ? ProbeOutcome.GONE : Collections.min(outcomes);
        return hasLostSocket && best != ProbeOutcome.PROVEN ? ProbeOutcome.GONE : best;
    }

    /// Whether a request to register this name and port may come from a second node at another
    /// address, while the recorded node is still alive. A node that is starting does not answer
    /// probes, so one silent socket may be the requester's own, but two suggest a second node.
    boolean isAmbiguous() {
        return isShared
                && (outcome() == ProbeOutcome.PROVEN
                        || Collections.frequency(outcomes, ProbeOutcome.SILENT) > 1);
    }
}
