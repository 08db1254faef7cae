package io.epmesh.gossip;

import java.util.Set;

/// Carries messages between peers, best effort: they may be lost, duplicated or reordered. Callers
/// repair what is missing.
///
/// All methods may be called from any thread.
public interface Network extends AutoCloseable {
    /// Starts to listen in the background and returns at once. Failures are logged, and retried
    /// until [#close].
    ///
    /// @param listener called from now on, on the network's own threads
    /// @throws IllegalStateException if already started
    void start(Listener listener);

    /// Sends to one peer, on a connection with its newest incarnation or at its last known address.
    /// Never blocks. A message that cannot be sent is dropped and counted.
    ///
    /// @param to the receiver; messages to this peer itself are dropped
    /// @param message owned by the network from now on, must not be changed
    void send(PeerId to, byte[] message);

    /// Sends to one run of a peer. After a host was cloned, that need not be the newest.
    ///
    /// @param incarnation its newest one, or one that has just spoken
    /// @param message owned by the network from now on, must not be changed
    default void send(PeerId to, long incarnation, byte[] message) {
        send(to, message);
    }

    /// Sends to a few addresses where a peer may be that is not in the [#view]. Does nothing if
    /// none is due.
    ///
    /// @param message owned by the network from now on, must not be changed
    void sendToVacantAddresses(byte[] message);

    /// Sets the peers that count as running, so that the network looks for others elsewhere.
    ///
    /// @param living without this peer
    default void view(Set<PeerId> living) {}

    /// Whether this peer need not wait for others. Its seeds name only itself, or it was in a mesh
    /// before and has tried those peers in vain. Once true, it stays true.
    default boolean mayStartAlone() {
        return false;
    }

    /// Whether its seeds name only this peer. Once true, it stays true.
    default boolean isOnlySeed() {
        return false;
    }

    /// Shuts down gracefully within 2 s, and frees everything. Idempotent.
    @Override
    void close();

    /// Receives a network's events. Calls come from the network's own threads, several at a time.
    /// They must only enqueue, and must not call the network.
    interface Listener {
        /// This peer can be reached now, or at a new address. What it sent just before is lost.
        void listening();

        /// A message arrived.
        ///
        /// @param message a private copy; the message itself names the sender
        void received(byte[] message);

        /// A peer looks for the mesh by JGroups' own discovery, as peers of version 1 do.
        ///
        /// @param peer never this peer
        void discoveryRequested(PeerId peer);

        /// A message to a peer waits for a connection, so its silence means nothing yet. Reported
        /// for each such message.
        void connecting(PeerId peer);

        /// A message does not reach a peer's host: that acknowledges nothing, or cannot be dialled.
        /// Reported for each such message. Without a report, a silent peer counts as merely slow.
        void unreachable(PeerId peer);

        /// A connection to or from a peer has ended, or could not be opened. This happens with
        /// living peers too.
        ///
        /// @param peer never this peer
        void disconnected(PeerId peer);

        /// Strong evidence that a peer's process has ended: its host refuses connections. May be
        /// repeated. May be wrong, since packet filters refuse too, and is not revoked.
        ///
        /// @param peer never this peer
        /// @param incarnation the run that was dialled; a clone with a later one may be running
        void connectionRefused(PeerId peer, long incarnation);
    }
}
