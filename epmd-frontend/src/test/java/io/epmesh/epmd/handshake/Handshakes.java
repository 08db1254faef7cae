package io.epmesh.epmd.handshake;

import static io.epmesh.base.Waits.HANG;

import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Creates handshakes whose results do not depend on the speed of the machine.
public final class Handshakes {
    private Handshakes() {}

    /// For a node that never answers. Only the deadline can end such a handshake.
    public static DistributionHandshake withShortTimeout() {
        return new DistributionHandshake(Duration.ofMillis(20), Optional::empty);
    }

    /// For a test that decides when each deadline passes.
    ///
    /// @param sleep gives the future that the test completes when that time has passed
    public static DistributionHandshake timedBy(Function<Duration, CompletableFuture<?>> sleep) {
        return new DistributionHandshake(HANG, Optional::empty, NioSocketChannel::new, sleep);
    }
}
