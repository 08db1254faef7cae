package io.epmesh.core.mesh;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.TestPorts;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.mesh.OrphanCheckResults.Probe;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.handshake.FakeNode;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.handshake.HandshakeResult.Accepts;
import io.epmesh.epmd.handshake.HandshakeResult.Encrypted;
import io.epmesh.epmd.handshake.HandshakeResult.Identified;
import io.epmesh.epmd.handshake.HandshakeResult.NotAllowed;
import io.epmesh.epmd.handshake.HandshakeResult.OutOfSockets;
import io.epmesh.epmd.handshake.HandshakeResult.Refused;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.MeshState;
import io.epmesh.names.PublishedNode;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.PMap;

class OrphanVerificationTest {
    private static final PublishedNode VERIFIED = MeshState.verified("a@h", 1); // creation 7
    private static final PublishedNode ASSUMED = MeshState.assumed("a@h", 1);
    private static final PublishedNode NO_CREATION =
            MeshState.verified(ASSUMED, "h", Optional.<Long>empty());

    /// Time passes this much faster for the verification.
    private static final int SPEED = 100;

    static Stream<Arguments> cases() {
        return Stream.of(
                Arguments.of(VERIFIED, is("a@h", 7), Probe.PROVEN),
                Arguments.of(VERIFIED, is("a@h", 8), Probe.REFUSED), // restarted
                Arguments.of(VERIFIED, nameless("a@h"), Probe.PROVEN),
                Arguments.of(VERIFIED, is("a@other", 7), Probe.REFUSED),
                Arguments.of(VERIFIED, is("b@h", 7), Probe.REFUSED),
                Arguments.of(VERIFIED, is("aa@h", 7), Probe.REFUSED),
                Arguments.of(NO_CREATION, is("a@h", 8), Probe.PROVEN),
                Arguments.of(NO_CREATION, is("a@other", 8), Probe.REFUSED),
                Arguments.of(ASSUMED, is("a@any", 8), Probe.PROVEN),
                Arguments.of(ASSUMED, is("b@h", 8), Probe.REFUSED),
                Arguments.of(ASSUMED, is("aa@h", 8), Probe.REFUSED),
                Arguments.of(VERIFIED, new Accepts(), Probe.ACCEPTS),
                Arguments.of(ASSUMED, new Accepts(), Probe.ACCEPTS),
                Arguments.of(VERIFIED, new Encrypted(), Probe.ACCEPTS),
                Arguments.of(VERIFIED, new NotAllowed(false), Probe.ACCEPTS),
                Arguments.of(VERIFIED, new Refused("Connection refused"), Probe.REFUSED),
                Arguments.of(ASSUMED, new Refused("No route to host"), Probe.UNREACHABLE));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void probe_isProofOnlyOfTheSameNode(
            PublishedNode node, HandshakeResult result, Probe expected) {
        assertThat(OrphanVerification.probe(node, result)).hasValue(expected);
    }

    @Test
    void probe_outOfSockets_hasNoResult() {
        assertThat(OrphanVerification.probe(VERIFIED, new OutOfSockets("no socket"))).isEmpty();
    }

    /// An address that does not resolve must not abort the round, which would leave all of the
    /// owner's nodes without a check result.
    @Test
    void round_unusableAddresses_stillChecksEachNode() throws Exception {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "127.0.0.1", "h2");
        int free = TestPorts.reserve();
        mesh.register(2, MeshState.assumed("refused@h2", free));
        mesh.register(2, MeshState.assumed("portless@h2", 0));
        mesh.register(2, at("nowhere@h2", "no..address"));
        mesh.phase(2, Phase.ORPHANED);
        CompletableFuture<Map<Key, EntryCheckResult>> verification = new CompletableFuture<>();
        ScheduledExecutorService scheduler = fastScheduler();
        try (DistributionHandshake handshake = new DistributionHandshake(HANG, Optional::empty)) {
            new OrphanVerification(
                            handshake,
                            scheduler,
                            () -> mesh.table(1),
                            (_, checkResults) -> verification.complete(checkResults),
                            verification::completeExceptionally,
                            OrphanVerificationTest::fastTime)
                    .start();

            assertThat(verification.get(HANG.toSeconds(), TimeUnit.SECONDS))
                    .containsOnlyKeys(
                            PublishedNode.key("refused"),
                            PublishedNode.key("portless"),
                            PublishedNode.key("nowhere"))
                    .allSatisfy((_, checkResult) ->
                            assertThat(checkResult).isEqualTo(EntryCheckResult.GONE));
        } finally {
            scheduler.shutdownNow();
        }
    }

    /// A node that uses `net_kernel:allow/1` logs each handshake from a name that is not on its
    /// list.
    @Test
    void rounds_nodeWithAllowList_sendOnlyOneHandshake() throws Exception {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "127.0.0.1", "h2");
        ScheduledExecutorService scheduler = fastScheduler();
        try (DistributionHandshake handshake = new DistributionHandshake(HANG, Optional::empty);
                ServerSocket node = new ServerSocket(0, 8, Nodes.LOOPBACK)) {
            node.setSoTimeout(HANG_MILLIS);
            mesh.register(2, MeshState.assumed("choosy@h2", node.getLocalPort()));
            mesh.phase(2, Phase.ORPHANED);
            new OrphanVerification(
                            handshake,
                            scheduler,
                            () -> mesh.table(1),
                            (_, _) -> {},
                            OrphanVerificationTest::failOnBug,
                            OrphanVerificationTest::fastTime)
                    .start();

            try (Socket first = FakeNode.afterClientHello(node)) {
                assertThat(first.getInputStream().read()).as("a greeting").isZero();
                first.getOutputStream().write("\0\fsnot_allowed".getBytes(US_ASCII));
                assertThat(first.getInputStream().readAllBytes()).isNotEmpty();
            }
            try (Socket second = node.accept()) {
                assertThat(second.getInputStream().readAllBytes()).isEmpty();
            }
        } finally {
            scheduler.shutdownNow();
        }
    }

    @Test
    void bug_inARound_isReported() throws Exception {
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        TaskThread scheduler = new TaskThread("verify", reported::complete);
        try (DistributionHandshake handshake = new DistributionHandshake(HANG, Optional::empty)) {
            new OrphanVerification(
                            handshake,
                            scheduler,
                            () -> {
                                throw new IllegalStateException("a bug");
                            },
                            OrphanVerificationTest::failOnVerification,
                            OrphanVerificationTest::failOnBug,
                            OrphanVerificationTest::fastTime)
                    .start();

            assertThat(reported.get(HANG.toSeconds(), TimeUnit.SECONDS)).hasMessage("a bug");
        } finally {
            scheduler.shutdownNow();
        }
    }

    private static long fastTime() {
        return System.nanoTime() * SPEED;
    }

    private static ScheduledExecutorService fastScheduler() {
        return new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> scheduleWithFixedDelay(
                    Runnable task, long first, long delay, TimeUnit unit) {
                return super.scheduleWithFixedDelay(
                        task,
                        unit.toNanos(first) / SPEED,
                        unit.toNanos(delay) / SPEED,
                        TimeUnit.NANOSECONDS);
            }
        };
    }

    private static void failOnBug(Throwable bug) {
        throw new AssertionError(bug);
    }

    private static void failOnVerification(Object owner, PMap<Key, EntryCheckResult> checkResults) {
        throw new AssertionError("a verdict on " + owner + ": " + checkResults);
    }

    private static Identified is(String full, long creation) {
        return new Identified(full, OptionalLong.of(creation), Optional.empty());
    }

    private static Identified nameless(String full) {
        return new Identified(full, OptionalLong.empty(), Optional.empty());
    }

    private static PublishedNode at(String full, String address) {
        return MeshState.at(MeshState.assumed(full, 9001), address);
    }
}
