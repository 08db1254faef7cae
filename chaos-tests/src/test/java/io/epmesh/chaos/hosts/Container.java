package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;
import static io.epmesh.chaos.hosts.Polling.eventually;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.WaitContainerResultCallback;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.testcontainers.containers.GenericContainer;

/// A host that is a container. Processes enter its namespaces and its freezer's group, as with
/// `docker exec`, but without going through the engine. One thread kills and starts it.
public final class Container implements Entry {
    private static final Path GROUPS = Path.of("/sys/fs/cgroup");
    private static final String INTO_GROUP = "echo $$ >\"$0\" && exec \"$@\"";

    private final GenericContainer<?> container;
    private volatile long pid; // 0 while the container is stopped
    private boolean paused;

    Container(GenericContainer<?> container) {
        this.container = container;
    }

    /// Starts the container for the first time.
    void create() {
        container.start();
        pid = runningPid();
    }

    /// Kills every process in the container, as when a host loses power.
    public void kill() {
        pid = 0;
        docker().killContainerCmd(id()).exec();
        docker().waitContainerCmd(id())
                .exec(new WaitContainerResultCallback())
                .awaitStatusCode(HANG_MILLIS, TimeUnit.MILLISECONDS);
    }

    /// Restarts the container after [#kill], with the same address.
    public void start() {
        docker().startContainerCmd(id()).exec();
        pid = runningPid();
    }

    public boolean isOff() {
        return pid == 0;
    }

    /// Freezes the container until [#unpause]. With cgroup v1, Docker gives up if a process gets no
    /// processor time for a moment, so this method retries.
    public void pause() {
        eventually().untilAsserted(() -> docker().pauseContainerCmd(id()).exec());
        paused = true;
    }

    /// Undoes [#pause]; returns false if it was not paused.
    public boolean unpause() {
        boolean was = paused;
        if (was) {
            docker().unpauseContainerCmd(id()).exec();
            paused = false;
        }
        return was;
    }

    void remove() {
        pid = 0;
        container.stop();
    }

    @Override
    public List<String> command(List<String> command) {
        List<String> whole = new ArrayList<>(List.of("sh", "-c", INTO_GROUP, "" + group()));
        whole.addAll(List.of("nsenter", "--target", "" + pid));
        whole.addAll(List.of("--mount", "--uts", "--ipc", "--net", "--pid", "setsid"));
        whole.addAll(command);
        return whole;
    }

    /// Returns the command's own process, which is the child of the `nsenter` launcher.
    @Override
    public ProcessHandle inside(Process launcher) {
        while (launcher.isAlive()) {
            Optional<ProcessHandle> child = launcher.children().findFirst();
            if (child.isPresent()) {
                return child.get();
            }
            LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
        }
        return launcher.toHandle();
    }

    @Override
    public Path network() {
        return Path.of("/proc", "" + pid, "ns", "net");
    }

    private long runningPid() {
        Long running = docker().inspectContainerCmd(id()).exec().getState().getPidLong();
        if (running == null || running == 0) {
            throw new IllegalStateException("container " + id() + " has ended unexpectedly");
        }
        return running;
    }

    /// The `cgroup.procs` file of the cgroup that Docker freezes to pause the container.
    private Path group() {
        try {
            Path group = GROUPS;
            for (String line : Files.readAllLines(Path.of("/proc", "" + pid, "cgroup"))) {
                String[] fields = line.split(":", 3);
                if (fields[1].equals("freezer")) {
                    return group.resolve("freezer" + fields[2] + "/cgroup.procs");
                }
                if (fields[1].isEmpty()) {
                    group = GROUPS.resolve(fields[2].substring(1));
                }
            }
            return group.resolve("cgroup.procs");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private DockerClient docker() {
        return container.getDockerClient();
    }

    String id() {
        return container.getContainerId();
    }
}
