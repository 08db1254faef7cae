package io.epmesh.gossip.discovery;

import io.epmesh.base.system.SocketError;
import java.lang.System.Logger.Level;

/// Logs why this peer cannot join its mesh: once, and again only if the reason changes. Not
/// thread-safe.
public final class JoinWarnings {
    private static final System.Logger LOG = System.getLogger(JoinWarnings.class.getName());

    private String last = "";

    public JoinWarnings() {}

    /// After a successful join, the next failure is logged even if it repeats the last one.
    public void joined() {
        last = "";
    }

    /// An attempt to join has failed. Another one will follow.
    public void failed(String meshName, NetworkSettings.Place place, Exception failure) {
        String text = text(meshName, place, rootCause(failure));
        if (!text.equals(last)) {
            last = text;
            LOG.log(Level.WARNING, text);
        }
    }

    private static String text(String meshName, NetworkSettings.Place place, String reason) {
        String address = place.address().getHostAddress();
        if (SocketError.ADDRESS_IN_USE.isIn(reason)) {
            return ("gossip-port: %d is in use at %s, by another program or as this peer's"
                            + " epmd-port, so this peer cannot join its mesh. Set another"
                            + " gossip-port, the same on all hosts, or another port-base")
                    .formatted(place.port(), address);
        }
        if (SocketError.ADDRESS_NOT_AVAILABLE.isIn(reason)) {
            return ("gossip-address: this host does not have %s yet; the peer will join its mesh"
                            + " when it does")
                    .formatted(address);
        }
        return "gossip: cannot join mesh %s from %s port %d: %s; will retry"
                .formatted(meshName, address, place.port(), reason);
    }

    private static String rootCause(Throwable thrown) {
        Throwable cause = thrown;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage());
    }
}
