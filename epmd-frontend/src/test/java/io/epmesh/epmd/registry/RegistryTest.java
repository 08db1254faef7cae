package io.epmesh.epmd.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.RecordingDirectory;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeIdentity;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.nodes.RecordingOwner;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryTest {
    private static final Alive2 A = new Alive2(new NodeName("a"), PortInfo.ofErlangNode(1));

    private final EmbeddedChannel time = new EmbeddedChannel();
    private final RecordingDirectory directory = new RecordingDirectory();
    private final RecordingOwner holder = new RecordingOwner();
    private final RecordingOwner newcomer = new RecordingOwner();
    private final Registry registry;

    /// Stands in for the system's table of sockets.
    private final Path sockets;

    /// Pending reads of the socket table, which a test runs by hand.
    private final Queue<Runnable> readings = new ArrayDeque<>();

    RegistryTest(@TempDir Path tables) {
        sockets = tables.resolve("tcp");
        time.freezeTime();
        registry =
                new Registry(
                        time.eventLoop(),
                        EpmdLimits.DEFAULTS,
                        0,
                        directory,
                        new HalfOpen(Runnable::run, readings::add, tables));
        claim(holder);
    }

    private void claim(RecordingOwner owner) {
        registry.claim(A, InetAddress.getLoopbackAddress(), owner);
    }

    private void release(RecordingOwner owner) {
        registry.handle(new NodeEvent.Left(A.name(), owner));
    }

    private void pass(long millis) {
        time.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        time.runScheduledPendingTasks();
    }

    @Test
    void claim_nameStillTakenAfterGracePeriod_isRefused() {
        claim(newcomer);
        pass(199);
        assertThat(newcomer.refusals).isEmpty();
        pass(1);
        assertThat(newcomer.refusals).containsExactly("taken");
        assertThat(newcomer.granted).isEmpty();
    }

    @Test
    void claim_holderEndsWithinGrace_isGrantedAtOnce() {
        claim(newcomer);
        release(holder);
        assertThat(newcomer.granted).hasSize(1);
        pass(1000);
        assertThat(newcomer.refusals).isEmpty();
        assertThat(directory.events)
                .containsExactly(
                        "registered a localhost/127.0.0.1",
                        "unregistered a",
                        "registered a localhost/127.0.0.1");
    }

    private void holderIsConnection(String stateOfItsClient) throws IOException {
        holder.connection =
                Optional.of(
                        new RegistrationHolder.Connection(
                                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 50_000),
                                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 4369)));
        Files.writeString(
                sockets, " 0: 0100007F:C350 0100007F:1111 " + stateOfItsClient + " 0 0 0 0 0 1\n");
    }

    @Test
    void claim_holderIsHalfOpen_isGrantedAfterGracePeriod() throws Exception {
        holderIsConnection("04");
        holder.atEnd = () -> release(holder);
        claim(newcomer);
        pass(199);
        assertThat(readings).isEmpty();
        pass(1);
        readings.remove().run();
        assertThat(newcomer.granted).hasSize(1);
        assertThat(newcomer.refusals).isEmpty();
    }

    @Test
    void claim_holdersClientIsConnected_isRefused() throws Exception {
        holderIsConnection("01");
        claim(newcomer);
        pass(200);
        readings.remove().run();
        assertThat(newcomer.refusals).containsExactly("taken");
        assertThat(newcomer.granted).isEmpty();
    }

    @Test
    void claim_holderLeavesDuringHalfOpenCheck_isGrantedOnce() throws Exception {
        holderIsConnection("01");
        claim(newcomer);
        pass(200);
        release(holder);
        readings.remove().run();
        assertThat(newcomer.granted).hasSize(1);
        assertThat(newcomer.refusals).isEmpty();
    }

    @Test
    void claim_withdrawnDuringHalfOpenCheck_getsNoReply() throws Exception {
        holderIsConnection("01");
        claim(newcomer);
        pass(200);
        release(newcomer);
        readings.remove().run();
        assertThat(newcomer.granted).isEmpty();
        assertThat(newcomer.refusals).isEmpty();
    }

    @Test
    void claim_twoWait_firstComeIsFirstServed() {
        RecordingOwner last = new RecordingOwner();
        claim(newcomer);
        claim(last);
        release(holder);
        assertThat(newcomer.granted).hasSize(1);
        assertThat(last.granted).isEmpty();
        pass(200);
        assertThat(last.refusals).containsExactly("taken");
    }

    @Test
    void withdraw_whileWaiting_isNeverGranted() {
        claim(newcomer);
        release(newcomer);
        release(holder);
        pass(1000);
        assertThat(newcomer.granted).isEmpty();
        assertThat(newcomer.refusals).isEmpty();
    }

    /// A node gives up after ten seconds without an answer, so a claim sent while no peer listened
    /// may be followed at once by the end of its connection.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void claim_abandonedByRecoveredNode_doesNotTakeOverTheRecord(boolean isInOtherNamespace) {
        release(holder);
        InetAddress source =
                InetAddress.ofLiteral(isInOtherNamespace ? "203.0.113.9" : "127.0.0.1");
        Registration old = new Registration(0, A.name(), A.info(), 9, Instant.EPOCH, source);
        registry.handle(
                new NodeEvent.Recovered(
                        new NodeRecord(
                                old,
                                isInOtherNamespace,
                                RegistrationState.UNDECIDED,
                                Naming.UNASKED,
                                NodeIdentity.assumed(9),
                                OptionalLong.empty(),
                                Optional.empty()),
                        Optional.empty()));

        // A container's node hangs up before its claim, a local node during the liveness check.
        newcomer.hungUp = isInOtherNamespace;
        registry.claim(A, source, newcomer);
        newcomer.hungUp = true;
        time.runPendingTasks();
        RecordingOwner again = new RecordingOwner();
        registry.claim(A, source, again);
        time.runPendingTasks();

        assertThat(newcomer.granted).isEmpty();
        assertThat(again.granted).extracting(Registration::since).containsExactly(Instant.EPOCH);
    }

    @Test
    void release_twice_reportsOneRemoval() {
        release(holder);
        release(holder);
        assertThat(directory.events).filteredOn("unregistered a"::equals).hasSize(1);
    }

    @Test
    void release_afterClose_reportsNoRemoval() {
        registry.close();
        release(holder);
        assertThat(directory.events).doesNotContain("unregistered a");
    }
}
