package io.epmesh.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocatorMetric;
import io.netty.channel.DefaultChannelId;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.internal.PlatformDependent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The JVM rejects an unknown `-XX` option, but Netty and the JDK ignore a property that they no
/// longer know. This test shows that each property in `bin/lib/java.options` has its effect.
@Tag("integration")
class JvmOptionsTest {
    @Test
    void eachProperty_hasItsEffect() throws Exception {
        String options = "env JDK_JAVA_OPTIONS=@" + Checkout.ROOT.resolve("bin/lib/java.options");

        assertThat(RestrictedJvm.run(options, Probe.class, "").lines())
                .contains(
                        "unsafe: true",
                        "machine id: 0000000000000001",
                        "pool: 0 heap arenas, 1 direct, chunks of 1048576",
                        "leak detection: DISABLED",
                        "native reflection: true");
    }

    /// Runs in a JVM with the options.
    public static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) throws Exception {
            PooledByteBufAllocatorMetric pool =
                    ((PooledByteBufAllocator) ByteBufAllocator.DEFAULT).metric();
            System.out.printf(
                    """
                    unsafe: %s
                    machine id: %.16s
                    pool: %d heap arenas, %d direct, chunks of %d
                    leak detection: %s
                    native reflection: %s
                    """,
                    PlatformDependent.hasUnsafe(),
                    DefaultChannelId.newInstance().asLongText(),
                    pool.numHeapArenas(),
                    pool.numDirectArenas(),
                    pool.chunkSize(),
                    ResourceLeakDetector.getLevel(),
                    Probe.class.getMethod("isCalledNatively").invoke(null));
        }

        public static boolean isCalledNatively() {
            return Thread.currentThread().getStackTrace()[2].isNativeMethod();
        }
    }
}
