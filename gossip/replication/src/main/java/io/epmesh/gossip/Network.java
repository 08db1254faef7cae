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

    /// Sends to a specific incarnation of a peer. After a host was cloned, two incarnations with
    /// the same id may be running.
    ///
    /// @param incarnation the peer's newest incarnation, or an incarnation from which a message has
    ///   just arrived
    /// @param message owned by the network from now on, must not be changed
    default void send(PeerId to, long incarnation, byte[] message) {
        send(to, message);
    }

    /// Searches for more peers: sends to a few known addresses, such as seeds, at which no peer of
    /// the [#view] listens. Does nothing if no address is due for another attempt.
    ///
    /// @param message owned by the network from now on, must not be changed
    void sendToUnoccupied(byte[] message);

    /// Sets the peers that count as running. [#sendToUnoccupied] skips their addresses.
    ///
    /// @param living without this peer
    default void view(Set<PeerId> living) {}

    /// Whether this peer may stop waiting for other peers at startup. That is so if its seeds name
    /// only itself, or if it was in a mesh before and has failed to reach those peers. Once true,
    /// the result stays true.
    default boolean mayStartAlone() {
        return false;
    }

    /// Whether the configured seeds name no peer except this one. Once true, the result stays true.
    default boolean isOnlySeed() {
        return false;
    }

    /// Shuts down gracefully within 2 s, and frees everything. Idempotent.
    @Override
    void close();

    /// Receives a network's events. Calls come from the network's own threads, several at a time.
    /// They must only enqueue, and must not call the network.
    interface Listener {
        /// The network has started to listen, for the first time or at a new address. Messages that
        /// this peer sent just before are lost.
        void listening();

        /// The network is about to use a first key, or a key file that lacks the previous key.
        /// Unlike the other methods, this one may block.
        default void keyReplaced() {}

        /// A message arrived.
        ///
        /// @param message a private copy; the message itself names the sender
        void received(byte[] message);

        /// A message to `peer` is waiting for a connection to open, so no answer can be expected
        /// yet. Reported for each such message.
        void connecting(PeerId peer);

        /// A message cannot reach the host of `peer`: the host sends no TCP acknowledgements, or
        /// cannot be dialled. Reported for each such message. Without this report, a silent peer
        /// counts only as slow.
        void unreachable(PeerId peer);

        /// A connection to or from a peer has ended, or could not be opened. This happens with
        /// living peers too.
        ///
        /// @param peer never this peer
        void disconnected(PeerId peer);

        /// The host of `peer` refuses connections, which is strong evidence that the peer's process
        /// has ended. The report may be repeated. It may be wrong, since packet filters refuse
        /// connections too, and it is never withdrawn.
        ///
        /// @param peer never this peer
        /// @param incarnation the incarnation that was dialled; a clone with a later incarnation
        ///   may be running
        void connectionRefused(PeerId peer, long incarnation);
    }
}
