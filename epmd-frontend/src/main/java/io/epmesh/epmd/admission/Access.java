package io.epmesh.epmd.admission;

import java.net.InetAddress;

/// Decides what other hosts may do here; this host may do everything. Called on the event loop for
/// every connection, so it must be quick and must not block.
public interface Access {
    /// What a source may want to do.
    enum Wish {
        /// To connect at all: look up and list names, and start what an `Extension` continues.
        ASK,
        /// To register a node as well.
        REGISTER
    }

    /// Like the C program: any host may ask, only this host may register.
    Access AS_EPMD =
            new Access() {
                @Override
                public boolean allows(Wish wish, InetAddress remote) {
                    return wish == Wish.ASK;
                }

                @Override
                public void refused(Wish wish, InetAddress remote) {}
            };

    /// Whether a source on another host may do something.
    ///
    /// @param wish what it wants to do
    boolean allows(Wish wish, InetAddress remote);

    /// A source was refused. An EPMD connection is then closed without a reply.
    ///
    /// @param wish what it wanted to do
    void refused(Wish wish, InetAddress remote);
}
