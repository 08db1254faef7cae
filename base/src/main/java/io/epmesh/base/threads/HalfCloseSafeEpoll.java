package io.epmesh.base.threads;

import io.netty.channel.Channel;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.socket.DuplexChannelConfig;
import io.netty.util.AttributeKey;

/// Wraps Netty's epoll handler, so that a socket can ignore the remote side's half-close until it
/// has read all data (see [IoThread#deferEndOfInput]), and gets no [StaleEvents]. Confined to the
/// event loop.
///
/// While such a socket is not reading, its set of requested events is empty. Netty would then
/// remove the socket from epoll and never add it again, so the next write that has to wait would
/// fail, and the remaining data would be lost. Netty prevents that only after it has seen the end
/// of input. This class keeps the socket in epoll. The socket is edge-triggered during that time,
/// because a hang-up would otherwise wake the loop continuously.
final class HalfCloseSafeEpoll implements IoHandler {
    private static final AttributeKey<Registration> REGISTRATION =
            AttributeKey.valueOf(HalfCloseSafeEpoll.class, "registration");

    private final IoHandler epoll;
    private final StaleEvents staleEvents = new StaleEvents();

    private HalfCloseSafeEpoll(IoHandler epoll) {
        this.epoll = epoll;
    }

    static IoHandlerFactory newFactory() {
        return executor -> new HalfCloseSafeEpoll(EpollIoHandler.newFactory().newHandler(executor));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        Registration registration =
                new Registration(epoll.register(staleEvents.filter((EpollIoHandle) handle)));
        if (handle instanceof Channel.Unsafe socket) {
            // The void promise is the only reference from a handle to its channel.
            Channel channel = socket.voidPromise().channel();
            if (channel.config() instanceof DuplexChannelConfig config
                    && config.isAllowHalfClosure()) {
                channel.attr(REGISTRATION).set(registration);
            }
        }
        return registration;
    }

    /// See [IoThread#deferEndOfInput].
    static void deferEndOfInput(Channel channel, boolean isDeferred) {
        Registration registration = channel.attr(REGISTRATION).get();
        if (registration != null && registration.defersEnd != isDeferred) {
            registration.defersEnd = isDeferred;
            registration.submit(registration.wanted);
        }
    }

    @Override
    public void initialize() {
        epoll.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        staleEvents.nextBatch();
        return epoll.run(context);
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> handleType) {
        return epoll.isCompatible(handleType);
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    private static final class Registration implements IoRegistration {
        private final IoRegistration socket;
        private EpollIoOps wanted = EpollIoOps.NONE;
        private boolean defersEnd;

        Registration(IoRegistration socket) {
            this.socket = socket;
        }

        @Override
        public long submit(IoOps ops) {
            wanted = (EpollIoOps) ops;
            EpollIoOps events = defersEnd ? wanted.without(EpollIoOps.EPOLLRDHUP) : wanted;
            return socket.submit(events.equals(EpollIoOps.NONE) ? EpollIoOps.EPOLLET : events);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
        public <T> T attachment() {
            return socket.attachment();
        }

        @Override
        public boolean isValid() {
            return socket.isValid();
        }

        @Override
        public boolean cancel() {
            return socket.cancel();
        }
    }
}
