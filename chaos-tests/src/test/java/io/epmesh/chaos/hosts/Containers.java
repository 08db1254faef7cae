package io.epmesh.chaos.hosts;

import static java.util.Objects.requireNonNull;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Network.Ipam;
import com.github.dockerjava.api.model.Volume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.DockerImageName;

/// The hosts `h1`, `h2`, … of a chaos run: containers on their own Docker network. Each has an
/// address that ends in its number, its own directory, and its own disk for the peer's data.
///
/// Each run locks a name prefix and uses it for all its resources, so that several runs can share a
/// machine. The next run with that prefix removes whatever a killed run left behind.
public final class Containers implements AutoCloseable {
    /// The request timeout for the clients of a chaos run. It is short because a fault may silence
    /// a peer, and the client must carry on.
    public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private static final String LABEL = "io.epmesh.chaos";
    private static final int RUNS = 9;
    private static final String IMAGE = System.getenv().getOrDefault("CHAOS_IMAGE", "");
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    /// Programs of this machine that run in the containers, mounted at the same paths.
    private static final List<Path> MOUNTED =
            List.of(Path.of(System.getProperty("java.home")), Peer.ROOT, Peer.APP, Peer.NEXT);

    private final String prefix;
    private final FileChannel lockFile;
    private final Path directory;
    private final Network network;
    private final Map<Host, Container> containers = new LinkedHashMap<>();
    private final Map<Host, Disk> disks = new LinkedHashMap<>();

    private Containers(String prefix, int number, FileChannel lockFile) throws IOException {
        this.prefix = prefix;
        this.lockFile = lockFile;
        removeLeftOvers();
        this.directory = Files.createTempDirectory(TEMPORARY, prefix);
        String wire = wire(number);
        this.network =
                Network.builder()
                        .createNetworkCmdModifier(command ->
                                command.withName(prefix)
                                        .withLabels(new LinkedHashMap<>(Map.of(LABEL, prefix)))
                                        .withIpam(
                                                new Ipam()
                                                        .withConfig(
                                                                new Ipam.Config()
                                                                        .withSubnet(wire + "0/24")
                                                                        .withGateway(
                                                                                wire + "254"))))
                        .build();
    }

    /// Why there can be no containers here; empty if there can.
    static Optional<String> obstacle() {
        return IMAGE.isEmpty()
                ? Optional.of("no containers here: bin/verify --all and bin/chaos set up Docker")
                : Optional.empty();
    }

    /// Starts this many hosts.
    ///
    /// @throws IllegalStateException if too many runs are in progress
    public static Containers start(int count) throws IOException {
        for (int number = 1; number <= RUNS; number++) {
            String prefix = "epmeshrun" + number + "-";
            FileChannel lockFile =
                    FileChannel.open(
                            TEMPORARY.resolve(prefix + "lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            FileLock lock = lockFile.tryLock();
            if (lock == null) {
                lockFile.close();
                continue;
            }
            Containers all = new Containers(prefix, number, lockFile);
            try {
                all.create(wire(number), count);
                return all;
            } catch (RuntimeException | Error | IOException failed) {
                all.close();
                throw failed;
            }
        }
        throw new IllegalStateException(
                RUNS + " runs are already in progress; wait until one has ended");
    }

    private static String wire(int number) {
        return "10.213.%d.".formatted(100 + number);
    }

    private void create(String wire, int count) throws IOException {
        List<String> names =
                IntStream.rangeClosed(1, count).mapToObj(i -> "h" + i + ":" + wire + i).toList();
        for (int i = 1; i <= count; i++) {
            String name = "h" + i;
            String address = wire + i;
            Path files = Files.createDirectory(directory.resolve(name));
            Container container =
                    new Container(
                            new GenericContainer<>(DockerImageName.parse(IMAGE))
                                    .withImagePullPolicy(_ -> false)
                                    .withNetwork(network)
                                    // This init process reaps zombies, and runs until it is killed.
                                    .withCommand("sh", "-c", "while :; do sleep 3600 & wait; done")
                                    .withCreateContainerCmdModifier(
                                            command -> configure(command, name, address, names)));
            Host host = new Host(container, name, address, files);
            containers.put(host, container);
            if (Clock.canBeStepped()) {
                Clock.of(host).step(0);
            }
            disks.put(host, Disk.make(directory.resolve(name + ".disk"), files.resolve("data")));
        }
        containers.values().forEach(Container::create);
    }

    private void configure(
            CreateContainerCmd command, String name, String address, List<String> names) {
        List<Bind> binds = new ArrayList<>();
        Stream.concat(MOUNTED.stream(), extraMounts().stream())
                .distinct()
                .forEach(path -> binds.add(bind(path, AccessMode.ro)));
        binds.add(bind(directory, AccessMode.ro));
        binds.add(bind(directory.resolve(name), AccessMode.rw));
        List<String> hosts = new ArrayList<>(names);
        hosts.addAll(List.of("mesh:127.77.0.1", "mesh.local:127.77.0.1"));
        command.withName(prefix + name)
                .withHostName(name)
                .withIpv4Address(address)
                .withLabels(new LinkedHashMap<>(Map.of(LABEL, prefix)));
        requireNonNull(command.getHostConfig())
                .withBinds(binds)
                .withExtraHosts(hosts.toArray(String[]::new));
    }

    /// What else must be mounted: directories outside the JDK that it links to, as Debian's does,
    /// and the library for clocks.
    private static List<Path> extraMounts() {
        Path jdk = MOUNTED.getFirst();
        try (Stream<Path> files = Files.walk(jdk)) {
            List<Path> directories = new ArrayList<>();
            for (Path link : files.filter(Files::isSymbolicLink).filter(Files::exists).toList()) {
                Path target = link.toRealPath();
                if (!target.startsWith(jdk)) {
                    directories.add(target.getParent());
                }
            }
            if (Clock.canBeStepped()) {
                directories.add(Path.of(Clock.LIBRARY));
            }
            return directories.stream().distinct().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Bind bind(Path path, AccessMode mode) {
        return new Bind("" + path, new Volume("" + path), mode);
    }

    /// The host with this number, from 1.
    public Host host(int number) {
        return all().get(number - 1);
    }

    public List<Host> all() {
        return List.copyOf(containers.keySet());
    }

    /// The hosts that are not off.
    public List<Host> running() {
        return all().stream().filter(host -> !container(host).isOff()).toList();
    }

    /// The container that is this host.
    public Container container(Host host) {
        return requireNonNull(containers.get(host), host::name);
    }

    /// The disk under the data of this host's peer.
    public Disk disk(Host host) {
        return requireNonNull(disks.get(host), host::name);
    }

    /// Ends everything in the containers, and removes them and their files. A second call does
    /// nothing, since another run may have the prefix by then.
    @Override
    public void close() throws IOException {
        if (!lockFile.isOpen()) {
            return;
        }
        try {
            containers.values().forEach(Container::remove);
            network.close();
            removeLeftOvers();
        } finally {
            lockFile.close();
        }
    }

    private void removeLeftOvers() throws IOException {
        DockerClient docker = DockerClientFactory.instance().client();
        docker.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(Map.of(LABEL, prefix))
                .exec()
                .forEach(left -> docker.removeContainerCmd(left.getId()).withForce(true).exec());
        docker.listNetworksCmd()
                .withNameFilter(prefix)
                .exec()
                .forEach(left -> docker.removeNetworkCmd(left.getId()).exec());
        for (String line : Files.readAllLines(Path.of("/proc/mounts"))) {
            String mount = line.split(" ", 3)[1];
            if (mount.startsWith(TEMPORARY.resolve(prefix).toString())) {
                Commands.run("umount", mount).orFail();
            }
        }
        try (var files = Files.newDirectoryStream(TEMPORARY, prefix + "[0-9]*")) {
            for (Path left : files) {
                Hosts.removeTree(left);
            }
        }
    }
}
