package io.epmesh.core.adoption;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.api.Samples;
import io.epmesh.base.TestPorts;
import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.SocketHolders;
import io.epmesh.base.system.SocketHolders.Holder;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.local.SelfDescription;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.EpmdSettings;
import io.epmesh.epmd.StartResult;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.registry.EpmdThread;
import io.epmesh.epmd.registry.NodeHost;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.epmd.sockets.Transport;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class TakeoverTest {
    private static final long PIDFD_OPEN = 434;
    private static final long PIDFD_GETFD = 438;

    /// PORT_PLEASE2_REQ for an unknown name.
    private static final byte[] LOOKUP = {0, 3, 122, 'n', 'o'};

    /// ALIVE2_REQ for the name a.
    private static final byte[] REGISTRATION = {
        0, 14, 120, 0, 1, 77, 0, 0, 6, 0, 5, 0, 1, 'a', 0, 0
    };

    private final DistributionHandshake handshake =
            new DistributionHandshake(HANG, Optional::empty);

    /// Holds the connections, so that the garbage collector does not close them during the test.
    private final List<AliveConnection> registrations = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        handshake.close();
        for (AliveConnection each : registrations) {
            each.close();
        }
    }

    private void register(int epmdPort, String name, int port) {
        var alive = client(epmdPort).alive(new NodeName(name), PortInfo.ofErlangNode(port));
        registrations.add(((EpmdResult.Registered) alive).connection());
    }

    private Takeover takeover(int port) {
        return takeover(port, _ -> HANG);
    }

    private Takeover takeover(int port, Deadlines deadlines) {
        return new Takeover(port, ListeningSockets::read, handshake, PortInfo::isBeam, deadlines);
    }

    private static EpmdClient client(int port) {
        return new EpmdClient(new InetSocketAddress(ListeningNode.LOOPBACK, port), HANG);
    }

    private static Process startEpmd(int port, String... flags) throws Exception {
        assumeTrue(
                List.of(System.getenv("PATH").split(":", -1)).stream()
                        .anyMatch(directory -> new File(directory, "epmd").canExecute()),
                "epmd is not installed");
        ProcessBuilder command =
                new ProcessBuilder("epmd", "-port", "" + port, "-packet_timeout", "600");
        command.command().addAll(List.of(flags));
        command.environment().remove("ERL_EPMD_RELAXED_COMMAND_CHECK");
        Process epmd = command.start();
        await("epmd answers")
                .failFast(() -> assertRunning(epmd))
                .until(() -> client(port).names() instanceof EpmdResult.Listed);
        return epmd;
    }

    private static void assertRunning(Process epmd) {
        if (!epmd.isAlive()) {
            throw new AssertionError("epmd has ended: " + epmd.errorReader().lines().toList());
        }
    }

    @Test
    void invisibleEpmd_namesAnotherContainer_andRootOnlyToOtherUsers() {
        assertThat(Takeover.invisibleEpmd("root"))
                .contains("another container", "-start_epmd false")
                .doesNotContain("root");
        assertThat(Takeover.invisibleEpmd("epmesh")).contains("another container", "as root");
    }

    @Test
    void inspect_nothingListens_isNothing() throws Exception {
        assertThat(takeover(TestPorts.reserve()).inspect()).isEqualTo(new Takeover.Found.Nothing());
    }

    @Tag("integration")
    @Test
    void end_systemListsNoSockets_endsOnlyAnEpmdWithoutNodes() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        Takeover takeover =
                new Takeover(port, _ -> Optional.empty(), handshake, PortInfo::isBeam, _ -> HANG);
        try {
            try (Socket node = new Socket(ListeningNode.LOOPBACK, port)) {
                node.getOutputStream().write(REGISTRATION);
                assertThat(node.getInputStream().read()).isPositive();

                assertThat(takeover.end().orElseThrow()).contains("/proc").doesNotContain("root");
            }
            await("the node is gone")
                    .until(() ->
                            client(port).names() instanceof EpmdResult.Listed(int _, var names)
                                    && names.isEmpty());
            assertThat(takeover.end()).isEmpty();
            assertThat(client(port).names()).isInstanceOf(EpmdResult.Unavailable.class);
        } finally {
            epmd.destroyForcibly();
        }
    }

    @Tag("integration")
    @Test
    void end_epmdWithNodes_isSignalledAfterImport() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        try (ListeningNode node = ListeningNode.silent()) {
            register(port, "old", 0);
            register(port, "a", node.port());

            Takeover takeover = takeover(port);
            assertThat(takeover.inspect())
                    .isInstanceOfSatisfying(
                            Takeover.Found.Epmd.class,
                            found -> {
                                assertThat(found.nodes())
                                        .extracting(each -> each.name().value())
                                        .containsExactly("old", "a");
                                assertThat(found.nodes().get(0).socket())
                                        .isEqualTo(OptionalLong.empty());
                                assertThat(found.nodes().get(1).info())
                                        .isEqualTo(PortInfo.ofErlangNode(node.port()));
                                assertThat(found.nodes().get(1).socket()).isPresent();
                            });
            assertThat(epmd.isAlive()).isTrue();
            assertThat(takeover.end()).isEmpty();
            assertThat(epmd.waitFor(HANG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(takeover.inspect()).isEqualTo(new Takeover.Found.Nothing());
        } finally {
            epmd.destroyForcibly();
        }
    }

    @Tag("integration")
    @Test
    void shareSockets_servedBesideTheEpmd_noClientIsRefusedWhenItEnds() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        try {
            assumeShareable(epmd);
            Takeover takeover = takeover(port);
            assertThat(takeover.shareSockets(List.of(ListeningNode.LOOPBACK))).isEmpty();
            List<Integer> sockets = takeover.shareSockets(List.of());
            assertThat(sockets).isNotEmpty();
            StartResult started =
                    EpmdServer.start(
                            Samples.epmdSettings(port),
                            new NobodyKnown(),
                            Map.of(),
                            EpmdThread.of(Transport.best(), EpmdLimits.DEFAULTS, 0, NodeHost.PLAIN),
                            sockets);
            try (EpmdServer server = ((StartResult.Started) started).server()) {
                assertThat(server.port()).isEqualTo(port);
                assertThat(epmd.isAlive()).isTrue();
                assertThat(takeover.end()).isEmpty();
                assertThat(epmd.waitFor(HANG.toSeconds(), TimeUnit.SECONDS)).isTrue();
                register(port, "a", 0);
                assertThat(client(port).names()).isInstanceOf(EpmdResult.Listed.class);
                assertThat(server.registrations().get()).hasSize(1);
            }
        } finally {
            epmd.destroyForcibly();
        }
    }

    /// If the epmd and the peer both accept connections, the epmd can exit when it loses one to the
    /// peer, which disconnects its other clients.
    @Tag("integration")
    @Test
    void shareSockets_leavesTheEpmdSuspended() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        try {
            assumeShareable(epmd);
            assertThat(takeover(port).shareSockets(List.of())).isNotEmpty();
            await("suspended").until(() -> status(epmd, "State").startsWith("T"));
        } finally {
            epmd.destroyForcibly();
        }
    }

    /// The epmd must not be killed only because it has no unread bytes: a client may be about to
    /// send its request.
    @Tag("integration")
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void end_clientHasNotSentItsWholeRequest_waitsUntilItIsAnswered(int early) throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        try {
            assumeShareable(epmd);
            try (Socket client = accepted(epmd, port)) {
                client.getOutputStream().write(LOOKUP, 0, early);
                long before = switches(epmd);
                FutureTask<Optional<String>> end =
                        new FutureTask<>(() -> shareAndEnd(takeover(port)));
                Thread.ofPlatform().start(end);
                await("several checks").until(() -> end.isDone() || switches(epmd) > before + 8);
                client.getOutputStream().write(LOOKUP, early, LOOKUP.length - early);

                assertThat(client.getInputStream().readAllBytes()).containsExactly(119, 1);
                assertThat(end.get()).isEmpty();
                assertThat(epmd.waitFor(HANG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            }
        } finally {
            epmd.destroyForcibly();
        }
    }

    @Tag("integration")
    @Test
    void end_clientStaysSilent_endsTheEpmd() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        try {
            assumeShareable(epmd);
            try (Socket _ = accepted(epmd, port)) {
                assertThat(shareAndEnd(takeover(port, _ -> Duration.ofMillis(50)))).isEmpty();
                assertThat(epmd.waitFor(HANG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            }
        } finally {
            epmd.destroyForcibly();
        }
    }

    private static Optional<String> shareAndEnd(Takeover takeover) throws InterruptedException {
        List<Integer> sockets = takeover.shareSockets(List.of());
        assertThat(sockets).isNotEmpty();
        sockets.forEach(ForeignProcess::close);
        return takeover.end();
    }

    /// Skips the test if the kernel does not allow copying the epmd's sockets. This makes its own
    /// system calls, so that a bug in the product cannot cause a skip.
    private static void assumeShareable(Process epmd) {
        long process = syscall(PIDFD_OPEN, epmd.pid());
        long copy = process < 0 ? -1 : syscall(PIDFD_GETFD, process);
        LongStream.of(process, copy)
                .filter(it -> it >= 0)
                .forEach(it -> ForeignProcess.close((int) it));
        assumeTrue(copy >= 0, "cannot share sockets with another process here");
    }

    /// Makes a system call whose other arguments are 0.
    @SuppressWarnings("restricted")
    private static long syscall(long number, long argument) {
        Linker linker = Linker.nativeLinker();
        MethodHandle syscall =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("syscall"),
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                        Linker.Option.firstVariadicArg(1));
        try {
            return (long) syscall.invokeExact(number, argument, 0L, 0L);
        } catch (Throwable bug) {
            throw new AssertionError("syscall does not throw", bug);
        }
    }

    /// A new connection that the epmd has accepted.
    private static Socket accepted(Process epmd, int port) throws IOException {
        Holder holder = new Holder(epmd.pid(), "epmd");
        Set<Long> before = SocketHolders.descriptors(holder).keySet();
        Socket client = new Socket(ListeningNode.LOOPBACK, port);
        await("accepted")
                .until(() -> !before.containsAll(SocketHolders.descriptors(holder).keySet()));
        return client;
    }

    /// How often a process has waited or was suspended; 0 once it has ended.
    private static long switches(Process process) {
        return Long.parseLong("0" + status(process, "voluntary_ctxt_switches"));
    }

    /// A field of a process' status; empty once it has ended.
    private static String status(Process process, String field) {
        try (Stream<String> lines = Files.lines(Path.of("/proc", "" + process.pid(), "status"))) {
            return lines.filter(line -> line.startsWith(field + ":"))
                    .map(line -> line.substring(field.length() + 1).strip())
                    .collect(Collectors.joining());
        } catch (IOException | UncheckedIOException _) {
            return "";
        }
    }

    @Tag("integration")
    @Test
    void shareSockets_interrupted_leavesTheEpmdRunning() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        try {
            assumeShareable(epmd);
            try (Socket _ = accepted(epmd, port)) {
                long before = switches(epmd);
                FutureTask<Optional<String>> end =
                        new FutureTask<>(() -> shareAndEnd(takeover(port)));
                Thread thread = Thread.ofPlatform().start(end);
                await("a check").until(() -> switches(epmd) > before + 2);
                thread.interrupt();
                assertThatThrownBy(end::get).hasCauseInstanceOf(InterruptedException.class);
            }
            assertThat(client(port).names()).isInstanceOf(EpmdResult.Listed.class);
        } finally {
            epmd.destroyForcibly();
        }
    }

    @Test
    void shareSockets_ofAnotherProgram_areNotTouched() throws Exception {
        try (ListeningNode node = ListeningNode.silent()) {
            assertThat(takeover(node.port()).shareSockets(List.of())).isEmpty();
        }
    }

    @Tag("integration")
    @Test
    void end_epmdThatGrantsKill_endsByItself() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port, "-relaxed_command_check");
        try {
            register(port, "a", 0);
            assertThat(takeover(port).end()).isEmpty();
            assertThat(epmd.waitFor(HANG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(epmd.exitValue()).isZero();
        } finally {
            epmd.destroyForcibly();
        }
    }

    @Test
    void inspect_otherProgram_isNotReportedAsEpmd() throws Exception {
        try (ListeningNode node = ListeningNode.withDescription(new SelfDescription("a", "h", 1))) {
            Takeover takeover = // cannot see that the port is ours
                    new Takeover(
                            node.port(),
                            _ -> Optional.empty(),
                            handshake,
                            PortInfo::isBeam,
                            _ -> Duration.ofMillis(300));
            assertThat(takeover.inspect()).isNotInstanceOf(Takeover.Found.Epmd.class);
        }
    }

    @Test
    void inspect_socketOfThisProcess_isNothingToTakeOver() throws Exception {
        try (ListeningNode node = ListeningNode.silent()) {
            assertThat(takeover(node.port()).inspect()).isEqualTo(new Takeover.Found.Nothing());
        }
    }

    @Test
    void end_holderIsNotCalledEpmd_isLeftAlone() throws Exception {
        EpmdSettings settings = Samples.epmdSettings(0);
        try (EpmdServer server =
                ((StartResult.Started) EpmdServer.start(settings, new NobodyKnown(), Map.of()))
                        .server()) {
            register(server.port(), "a", 0);
            assertThat(takeover(server.port()).end().orElse(""))
                    .contains("java (pid " + ProcessHandle.current().pid() + ")");
            assertThat(client(server.port()).names()).isInstanceOf(EpmdResult.Listed.class);
        }
    }

    @Tag("integration")
    @Test
    void hasWaitingClient_countsANewConnectionButNoRegisteredNode() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        try {
            assumeShareable(epmd);
            CopiedSockets sockets =
                    CopiedSockets.of(new Holder(epmd.pid(), "epmd"), Set.of(), _ -> HANG)
                            .orElseThrow();
            register(port, "a", 0);
            assertThat(sockets.hasWaitingClient()).isFalse();
            try (Socket _ = accepted(epmd, port)) {
                assertThat(sockets.hasWaitingClient()).isTrue();
            }
            sockets.discard();
        } finally {
            epmd.destroyForcibly();
        }
    }

    private static final class NobodyKnown implements Directory {

        @Override
        public Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local) {
            return Optional.empty();
        }

        @Override
        public void stopRequested() {
            throw new AssertionError("it must not be asked to end");
        }
    }
}
