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

/// One attempt to learn about a node: a look at the sockets of its port, and then, if need be, a
/// connection to each of their addresses in turn.
final class NodeProbe {
    private static final int MAX_ADDRESSES = 64;

    enum Purpose {
        /// Learns the full name of a listed node, and its address if it shares its port.
        NAME,
        /// Finds out whether a node without a connection is alive.
        CHECK
    }

    final long number;
    final Purpose purpose;
    final long begunAt;

    /// Those that have not replied yet. The first one is being dialled.
    final Deque<InetAddress> addresses = new ArrayDeque<>();

    final List<ProbeOutcome> outcomes = new ArrayList<>();

    /// Whether several sockets listen at the port. Only their names tell such nodes apart.
    boolean isShared;

    /// Whether the recorded socket is no longer there.
    boolean hasLostSocket;

    boolean isDeclined;

    NodeProbe(long number, Purpose purpose, long begunAt) {
        this.number = number;
        this.purpose = purpose;
        this.begunAt = begunAt;
    }

    /// Chooses the addresses, the likeliest first.
    void aim(NodeRecord node, Optional<List<Listener>> listeners) {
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

    /// Once the recorded socket has closed, only a proof counts: a successor at its port is silent.
    ProbeOutcome outcome() {
        ProbeOutcome best = outcomes.isEmpty() ? ProbeOutcome.GONE : Collections.min(outcomes);
        return hasLostSocket && best != ProbeOutcome.PROVEN ? ProbeOutcome.GONE : best;
    }

    /// Whether a claim for this port may be that of a namesake at another address, next to the
    /// living node. A starting claimant accounts for one silent socket.
    boolean isAmbiguous() {
        return isShared
                && (outcome() == ProbeOutcome.PROVEN
                        || Collections.frequency(outcomes, ProbeOutcome.SILENT) > 1);
    }
}
