package io.epmesh.cli.session;

import io.epmesh.api.config.SocketUnits;
import io.epmesh.base.system.SocketHolders;
import java.util.List;

/// Recognizes Erlang's epmd without connecting to it.
final class ErlangsEpmd {
    private ErlangsEpmd() {}

    /// Whether this user can see that an epmd, or its socket unit, has a port of this host.
    static boolean holds(int port) {
        List<SocketHolders.Holder> holders = SocketHolders.listeningAt(port);
        if (!holders.isEmpty() && holders.stream().allMatch(SocketHolders.Holder::isEpmd)) {
            return true;
        }
        try {
            return SocketUnits.at(port)
                    .filter(it -> it.sockets().contains("epmd.socket"))
                    .isPresent();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
