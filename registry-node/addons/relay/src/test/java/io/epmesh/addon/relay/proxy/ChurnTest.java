package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.LOOPBACK;
import static io.epmesh.addon.relay.proxy.Nodes.accept;
import static io.epmesh.addon.relay.proxy.Nodes.address;
import static io.epmesh.addon.relay.proxy.Nodes.await;
import static io.epmesh.addon.relay.proxy.Nodes.connect;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static io.epmesh.addon.relay.proxy.Nodes.greeting;
import static io.epmesh.addon.relay.proxy.Nodes.read;
import static io.epmesh.addon.relay.proxy.Nodes.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.base.network.PortRange;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Tests a thousand cables, of which a different hundred is cut and fixed in each round.
class ChurnTest {
    private static final int CABLES = 1_000;
    private static final int CUT = 100;
    private static final Treatment STALLED = new Treatment(Effect.stall(), Effect.stall());

    private record Pair(Socket source, Socket target) {}

    private ServerSocket target;
    private Relay relay;
    private final List<Pair> pairs = new ArrayList<>();

    @BeforeEach
    void join() throws Exception {
        target = Nodes.listening();
        relay = Relays.start(Optional.empty(), Relays.NO_SOURCES);
        ListenerSpec spec =
                new ListenerSpec(
                        LOOPBACK,
                        "b@h1",
                        new Target.Direct(List.of(address(target))),
                        Optional.empty(),
                        "unknown@h1",
                        PortRange.ANY,
                        Optional.empty(),
                        NotResumableReason.UNKNOWN);
        int port = ((OpenResult.Opened) get(relay.open(spec))).port();
        for (int i = 0; i < CABLES; i++) {
            Socket source = connect(port);
            byte[] greeting = greeting(name(i));
            send(source, greeting);
            Socket reached = accept(target);
            assertThat(reached.getInputStream().readNBytes(greeting.length)).isEqualTo(greeting);
            Nodes.answer(reached, source);
            pairs.add(new Pair(source, reached));
        }
    }

    @AfterEach
    void close() throws IOException {
        for (Pair pair : pairs) {
            pair.source().close();
            pair.target().close();
        }
        relay.close();
        target.close();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
    void cutAndFix_manyCables_affectsOnlySelectedAndLeaksNoSockets() throws Exception {
        long sockets = openSockets();
        for (int round = 0; round < 20; round++) {
            int first = round * 37 % CABLES;
            Set<String> cut =
                    IntStream.range(first, first + CUT)
                            .mapToObj(i -> name(i % CABLES))
                            .collect(Collectors.toSet());
            applyPolicy((source, _, _) -> cut.contains(source) ? STALLED : Treatment.OPEN);
            assertThat(cables())
                    .hasSize(CABLES)
                    .allSatisfy(cable ->
                            assertThat(cable.treatment())
                                    .as(cable.source())
                                    .isEqualTo(
                                            cut.contains(cable.source())
                                                    ? STALLED
                                                    : Treatment.OPEN));
            Pair stalled = pairs.get((first + CUT / 2) % CABLES);
            Pair open = pairs.get((first + CUT) % CABLES);
            send(stalled.source(), "held");
            send(open.source(), "free");
            assertThat(read(open.target(), 4)).isEqualTo("free");
            assertThat(stalled.target().getInputStream().available()).isZero();
            applyPolicy((_, _, _) -> Treatment.OPEN);
            assertThat(read(stalled.target(), 4)).isEqualTo("held");
        }
        assertThat(openSockets()).isLessThanOrEqualTo(sockets);
        for (Pair pair : pairs) {
            pair.source().close();
            pair.target().close();
        }
        await("no cable is left").until(() -> cables().isEmpty());
    }

    private static String name(int number) {
        return "a%d@h1".formatted(number);
    }

    private void applyPolicy(Policy policy) throws Exception {
        get(relay.applyPolicy(policy));
    }

    private List<CableView> cables() throws Exception {
        return get(relay.cables());
    }

    private static long openSockets() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
            return files.filter(ChurnTest::isSocket).count();
        }
    }

    private static boolean isSocket(Path file) {
        try {
            return Files.readSymbolicLink(file).toString().startsWith("socket:");
        } catch (IOException closed) {
            return false;
        }
    }
}
