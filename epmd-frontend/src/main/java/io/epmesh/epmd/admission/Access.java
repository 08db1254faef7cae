package io.epmesh.epmd.admission;

import java.net.InetAddress;

/// Decides what other hosts may do here; this host may do everything. Called on the event loop for
/// every connection, so it must be quick and must not block.
public interface Access {
    /// An operation that needs permission.
    enum Wish {
        /// Connecting at all, which includes looking up and listing names, and opening a connection
        /// that an `Extension` takes over.
        ASK,
        /// Registering a node.
        REGISTER
    }

    /// The policy of OTP's epmd: any host may look up names, and only this host may register.
    Access AS_EPMD =
            new Access() {
                @Override
                public boolean allows(Wish wish, InetAddress remote) {
                    return wish == Wish.ASK;
                }

                @Override
                public void refused(Wish wish, InetAddress remote) {}
            };

    /// Whether a client on another host may perform an operation.
    ///
    /// @param wish the requested operation
    boolean allows(Wish wish, InetAddress remote);

    /// Called when a client was refused. An EPMD connection is then closed without a reply.
    ///
    /// @param wish the refused operation
    void refused(Wish wish, InetAddress remote);
}
