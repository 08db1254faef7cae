package io.epmesh.cli.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.Samples;
import io.epmesh.api.report.Readiness;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.core.session.SessionServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WaitCommandTest {
    private static final Readiness HOSTS_PENDING = Samples.readiness(true, true);

    private final FakeRelayMesh mesh = new FakeRelayMesh();
    private final SessionServer server = new SessionServer(mesh, List.of());
    private final AtomicLong nanos = new AtomicLong();
    private final int port = server.port();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void wait_endsWhenThePeerHasJoinedAndItsHostsFileIsComplete() {
        List<Readiness> steps =
                List.of(Samples.NOT_JOINED, HOSTS_PENDING, Samples.readiness(true, false));
        AtomicInteger asked = new AtomicInteger();
        mesh.readiness = _ -> steps.get(asked.getAndIncrement());
        assertThat(run("wait")).isZero();
        assertThat(asked).hasValue(3);
        assertThat(out.toString(UTF_8)).isEqualTo("joined\n");
    }

    @Test
    void wait_newHost_lastsUntilThePeerSaysThatOthersResolveIt() {
        Readiness joined = Samples.readiness(true, false);
        long known = Duration.ofSeconds(6).toNanos();
        mesh.readiness = _ -> nanos.get() < known ? Samples.onNewHost(joined) : joined;
        assertThat(run("wait", "--timeout", "2s")).isEqualTo(1);
        assertThat(out.toString(UTF_8)).contains("joined, but this host is new", "--timeout");

        assertThat(run("wait")).isZero();
        assertThat(nanos).hasValue(known);
    }

    @Test
    void wait_peerDoesNotJoin_saysWhy() {
        mesh.readiness = _ -> Samples.NOT_JOINED;
        assertThat(run("wait", "--timeout", "1s")).isEqualTo(1);
        assertThat(out.toString(UTF_8)).contains("not joined after 1s: join h1: is down: start it");
        assertThat(Duration.ofNanos(nanos.get())).hasSeconds(1);
    }

    @Test
    void wait_onlyTheResolverIsSlow_succeeds() {
        mesh.readiness = _ -> HOSTS_PENDING;
        assertThat(run("wait", "--timeout", "1s")).isZero();
    }

    @Test
    void wait_noPeerStarts_exitsWith1() {
        server.close();
        assertThat(run("wait", "--timeout", "1s")).isEqualTo(1);
        assertThat(out.toString(UTF_8)).contains("no peer answers at");
    }

    @Test
    void wait_timeWithoutUnit_isWrongUsage() {
        assertThat(run("wait", "--timeout", "60")).isEqualTo(2);
        assertThat(out.toString(UTF_8)).contains("--timeout: '60' (expected: a time");
    }

    private int run(String... arguments) {
        PrintStream printed = new PrintStream(out, true, UTF_8);
        return Epmesh.run(
                new Terminal(
                        printed,
                        printed,
                        Map.of("EPMESH_PEER", "127.0.0.1:" + port),
                        Timings.virtual(nanos)),
                _ -> 0,
                arguments);
    }
}
