package io.epmesh.core.session;

import io.netty.channel.ChannelOutboundBuffer;

/// The channel of a client that reads nothing until it is told to.
final class StalledClient extends AddressedChannel {
    private boolean deaf = true;

    StalledClient(String address) {
        super(address);
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer in) throws Exception {
        if (!deaf) {
            super.doWrite(in);
        }
    }

    /// Reads all pending output, and keeps reading from now on.
    void takeAll() {
        deaf = false;
        flush();
        runPendingTasks();
    }

    long untaken() {
        ChannelOutboundBuffer out = unsafe().outboundBuffer();
        return out == null ? 0 : out.totalPendingWriteBytes();
    }
}
