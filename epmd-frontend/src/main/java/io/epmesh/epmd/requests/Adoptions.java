package io.epmesh.epmd.requests;

import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Registrations that outlived the server that accepted them, as the peer knows them. The server
/// answers for them as for its own. No connection ends them, so the peer must: see
/// `EpmdServer.drop`.
public interface Adoptions {
    /// Nothing is adopted.
    Adoptions NONE =
            new Adoptions() {
                @Override
                public List<Registration> registrations() {
                    return List.of();
                }

                @Override
                public CompletionStage<Holder> contested(
                        Registration holder, PortInfo newcomer, InetAddress source) {
                    return CompletableFuture.completedStage(Holder.LIVES);
                }

                @Override
                public void handedOver(Registration holder, Registration successor) {
                    throw new IllegalStateException("nothing was adopted: " + holder);
                }
            };

    /// What became of the node of an adopted registration whose name is claimed.
    enum Holder {
        /// The claim is the node's own: it has come back.
        SAME_NODE,
        /// It is alive, or may be, and the claim is another node's: refused after the grace.
        LIVES,
        /// It does not prove to be alive: the newcomer gets the name.
        GONE
    }

    /// The registrations to adopt at the start. Called before the server listens;
    /// `EpmdServer.adopt` adds more.
    ///
    /// @return oldest first, ids rising from 1, names distinct
    List<Registration> registrations();

    /// A node claims a name that an adopted registration holds. Called on the event loop; must not
    /// block.
    ///
    /// @param holder the adopted registration
    /// @param newcomer what the claim says about its node
    /// @param source the address from which the claim came
    /// @return completes on any thread; the claim waits for it
    CompletionStage<Holder> contested(Registration holder, PortInfo newcomer, InetAddress source);

    /// A node has come back. Called on the event loop instead of [Directory#unregistered] and
    /// [Directory#registered], before the node gets its reply.
    ///
    /// @param holder the adopted registration, which ends
    /// @param successor the node's new one, which lasts as long as its connection
    void handedOver(Registration holder, Registration successor);
}
