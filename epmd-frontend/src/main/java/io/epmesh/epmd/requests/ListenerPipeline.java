package io.epmesh.epmd.requests;

import io.epmesh.epmd.admission.AcceptFaultHandler;
import io.epmesh.epmd.admission.ReplyDelay;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;

/// Sets up the pipeline of each listener. Netty adds its acceptor at the end, which passes
/// connections to [ConnectionSetup].
public final class ListenerPipeline extends ChannelInitializer<Channel> {
    private final AcceptFaultHandler faults;
    private final ReplyDelay delay;
    private final FastLookupHandler fastLookups;

    public ListenerPipeline(
            AcceptFaultHandler faults, ReplyDelay delay, FastLookupHandler fastLookups) {
        this.faults = faults;
        this.delay = delay;
        this.fastLookups = fastLookups;
    }

    @Override
    protected void initChannel(Channel listener) {
        listener.pipeline().addLast(faults, delay, fastLookups);
    }
}
