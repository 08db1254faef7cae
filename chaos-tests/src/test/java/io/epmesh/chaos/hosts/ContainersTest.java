package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Polling.throughout;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.dockerjava.api.DockerClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.testcontainers.DockerClientFactory;

/// Tests the harness's own containers: a failure here says nothing about peers.
final class ContainersTest {

    @SuppressWarnings("NullAway.Init") // set before each test
    private Containers hosts;

    @BeforeEach
    void start() throws IOException {
        assumeTrue(Containers.obstacle().isEmpty(), Containers.obstacle().orElse(""));
        hosts = Containers.start(2);
    }

    @AfterEach
    void close() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    private static String out(Host host, String script) {
        return host.run("sh", "-c", script).orFail().out().strip();
    }

    @Test
    void host_hasItsNameAndAddress_andSeesOthersUntilCutOff() {
        Host h1 = hosts.host(1);
        Host h2 = hosts.host(2);
        assertThat(out(h1, "hostname")).isEqualTo("h1");
        assertThat(out(h1, "getent hosts h2")).startsWith(h2.address());
        assertThat(out(h1, "cat /proc/1/comm")).isEqualTo("sh");
        String connect = "bash -c '</dev/tcp/h2/9' 2>&1 || true";
        assertThat(out(h1, connect)).contains("refused");

        h2.dropFrom(h1);

        assertThat(out(h1, "timeout 1 " + connect)).doesNotContain("refused");
    }

    @Test
    void host_thatIsKilled_losesProcessesAndWhatIsNotSynced_andKeepsItsAddress() throws Exception {
        Host host = hosts.host(1);
        String address = host.call(ContainersTest::address);
        Path data = hosts.disk(host).mount();
        // By default the file system saves its changes every 5 s.
        Commands.run("mount", "-o", "remount,commit=600", "" + data).orFail();
        out(host, "cd %s && echo kept >a && sync && echo lost >b".formatted(data));
        Process sleeper = host.process("sleep", "600").start();
        assertThat(host.entry().inside(sleeper).isAlive()).isTrue();

        hosts.container(host).kill();
        hosts.disk(host).losePower();
        eventually().untilAsserted(() -> assertThat(sleeper.isAlive()).isFalse());
        hosts.container(host).start();

        assertThat(out(host, "cat %s/a".formatted(data))).isEqualTo("kept");
        assertThat(data.resolve("b")).doesNotExist();
        assertThat(host.call(ContainersTest::address)).isEqualTo(address);
    }

    /// A silent failure would let a run continue without that client, and so check less.
    @Test
    void thread_ofAHostThatIsOff_failsItsCaller() {
        Host host = hosts.host(1);
        hosts.container(host).kill();

        assertThatThrownBy(() -> host.thread("client", () -> {}))
                .hasMessageContainingAll("on h1", "no namespace");
    }

    @Test
    void host_thatIsFrozen_doesNothing() throws Exception {
        Host host = hosts.host(1);
        Path ticks = host.directory().resolve("ticks");
        Process ticker =
                host.process("sh", "-c", "while :; do echo >>%s; sleep 0.01; done".formatted(ticks))
                        .start();
        eventually().untilAsserted(() -> assertThat(Files.size(ticks)).isPositive());

        hosts.container(host).pause();
        long size = Files.size(ticks);
        throughout(Duration.ofMillis(300), () -> assertThat(Files.size(ticks)).isEqualTo(size));
        hosts.container(host).unpause();

        eventually().untilAsserted(() -> assertThat(Files.size(ticks)).isGreaterThan(size));
        host.kill(ticker);
    }

    @Test
    void pause_containerStarvedOfCpu_retriesUntilItSucceeds() throws Exception {
        Container container = hosts.container(hosts.host(1));
        startLoad(container);
        setCpuQuota(container, 1_000);
        CompletableFuture<Void> unlimited =
                CompletableFuture.runAsync(
                        () -> setCpuQuota(container, -1),
                        CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS));

        container.pause();

        unlimited.join();
        assertThat(container.unpause()).isTrue();
    }

    /// Starts busy processes through Docker, whose CPU limits apply only to processes that it
    /// starts.
    private static void startLoad(Container container) throws InterruptedException {
        DockerClient docker = DockerClientFactory.lazyClient();
        String busy = "timeout 60 yes >/dev/null 2>&1 &\n".repeat(4);
        String exec =
                docker.execCreateCmd(container.id())
                        .withCmd("sh", "-c", busy)
                        .withAttachStdout(true)
                        .exec()
                        .getId();
        docker.execStartCmd(exec).start().awaitCompletion();
    }

    /// @param micros of processor time in each second, or -1 for no limit
    private static void setCpuQuota(Container container, long micros) {
        DockerClientFactory.lazyClient()
                .updateContainerCmd(container.id())
                .withCpuPeriod(1_000_000L)
                .withCpuQuota(micros)
                .exec();
    }

    @Test
    void disk_full_rejectsWritesUntilFreed() throws Exception {
        Host host = hosts.host(1);
        String write = "head -c 100000 /dev/zero >%s/more".formatted(hosts.disk(host).mount());
        hosts.disk(host).fill();
        assertThat(host.run("sh", "-c", write).err()).contains("No space left");

        hosts.disk(host).free();

        out(host, write);
    }

    @Test
    void clock_stepped_affectsOnlyProcessesThatUseIt() throws Exception {
        assumeTrue(Clock.canBeStepped(), "no clock can be stepped without a C compiler");
        Host host = hosts.host(1);
        String date = String.join(" ", host.clock()) + " date +%s";
        Clock.of(host).step(3_600);
        long before = Instant.now().getEpochSecond() - 1;
        long stepped = Long.parseLong(out(host, date));
        long plain = Long.parseLong(out(host, "date +%s"));
        long after = Instant.now().getEpochSecond();

        assertThat(stepped - 3_600).isBetween(before, after);
        assertThat(plain).isBetween(before, after);
    }

    @Test
    void close_leavesNothing() throws Exception {
        Path directory = hosts.host(1).directory().getParent();
        assertThat(Files.readString(Path.of("/proc/mounts"))).contains("" + directory);

        hosts.close();

        assertThat(directory).doesNotExist();
        assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain("" + directory);
        try (Containers again = Containers.start(1)) {
            hosts.close();

            assertThat(out(again.host(1), "hostname")).as("the next run").isEqualTo("h1");
        }
    }

    private static String address() throws IOException {
        return Files.readString(Path.of("/proc/thread-self/net/fib_trie"))
                .lines()
                .filter(line -> line.contains("10.213."))
                .toList()
                .toString();
    }
}
