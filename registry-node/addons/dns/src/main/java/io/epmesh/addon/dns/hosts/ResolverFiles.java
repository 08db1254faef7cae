package io.epmesh.addon.dns.hosts;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.disk.UnwrittenFile.Kind;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.core.lookup.MeshView;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The files in a peer's data directory that nodes read: `inetrc` and `hosts`, or `inetrc.forward`
/// and `hosts.forward`. The file `hosts.system` keeps the system's answers for a start during an
/// outage of DNS. The thread `resolver-files` writes them all, and owns the mutable fields.
public final class ResolverFiles implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ResolverFiles.class.getName());

    /// Erlang checks its resolver files at the same interval.
    public static final Duration REFRESH = Duration.ofSeconds(5);

    private static final String RESOLVED_HEADER =
            "# The system's last answers for hosts of the mesh. epmesh writes this file.\n";

    /// Starts the line of a name that the system does not know. In a hosts file, that is a comment.
    private static final String NO_ADDRESS = "# no address: ";

    private final MeshView mesh;
    private final Duration refresh;
    private final ResolverFile inetrc;
    private final ResolverFile hostsFile;
    private final ResolverFile forwardInetrc;
    private final ResolverFile forwardFile;
    private final ResolverFile clientFile;
    private final ResolverFile resolvedFile;
    private final TaskThread thread;
    private final HostsKeeper hosts;

    /// What each file should hold.
    private final Map<Kind, Wanted> wanted = new EnumMap<>(Kind.class);

    /// The files whose last write failed and must be retried. Any thread may read this map.
    private final Map<Kind, UnwrittenFile> failed = new ConcurrentSkipListMap<>();

    private List<Object> systemVersion = List.of();

    private record Wanted(ResolverFile file, String text) {}

    /// @param configuredNames the value of `host-name`; empty if that is not set
    /// @param refresh how often the files are checked, usually [#REFRESH]
    public ResolverFiles(
            Path directory,
            List<String> configuredNames,
            MeshView mesh,
            MappedHosts mapped,
            Consumer<Throwable> onBug,
            Duration refresh) {
        this.refresh = refresh;
        this.mesh = mesh;
        inetrc = new ResolverFile(directory.resolve(Inetrc.FILE_NAME));
        hostsFile = new ResolverFile(directory.resolve(Inetrc.HOSTS_FILE_NAME));
        forwardInetrc = new ResolverFile(directory.resolve(Inetrc.FORWARD_FILE_NAME));
        forwardFile = new ResolverFile(directory.resolve(Inetrc.FORWARD_HOSTS_FILE_NAME));
        clientFile = new ResolverFile(directory.resolve(Inetrc.HOSTS_FILE_NAME + ".client"));
        resolvedFile = new ResolverFile(directory.resolve(Inetrc.HOSTS_FILE_NAME + ".system"));
        thread = new TaskThread("resolver-files", onBug);
        // drops tasks after close
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        // Platform threads, because a native resolver call would pin the carrier of a virtual
        // thread.
        Executor workers = Thread.ofPlatform().name("host-check").daemon()::start;
        hosts = new HostsKeeper(configuredNames, mesh, mapped, thread, workers, this::write);
    }

    /// Call this when the names or the peers of the mesh have changed. Any thread.
    public void changed() {
        hosts.changed();
    }

    /// Repeats the lookup of a host name of the mesh, and ignores other names. Any thread.
    public void resolveAgain(String host) {
        thread.execute(() -> hosts.resolveAgain(host));
    }

    /// The content of the hosts file. Any thread.
    public HostsSelection.Result selection() {
        return hosts.state().selection();
    }

    /// Whether the hosts file may still lack a host. Any thread.
    ///
    /// @param host empty: the host of any peer or registered node
    public boolean isPending(Optional<String> host) {
        // The state is read first, because a failed write is recorded before its state is
        // published.
        return hosts.state().isPending(host, mesh.history().table())
                || failed.containsKey(Kind.HOSTS)
                || failed.containsKey(Kind.HOSTS_FORWARD);
    }

    /// The files whose last write has failed. Any thread.
    public List<UnwrittenFile> unwritten() {
        return List.copyOf(failed.values());
    }

    /// Starts to maintain the files. Call it before the first [#changed].
    ///
    /// @param server the peer's DNS port. Without one, nodes get only the hosts file
    public void start(Optional<InetSocketAddress> server) {
        thread.execute(this::restore);
        repeat(() -> {
            repairAll();
            refresh(server);
        });
    }

    /// Called instead of [#start] when DNS is off. Keeps the files empty, so that nodes configured
    /// to read them still resolve names as usual.
    public void startEmpty() {
        thread.execute(this::clear);
        repeat(this::repairAll);
    }

    private void repeat(Runnable task) {
        var _ = thread.scheduleWithFixedDelay(task, 0, refresh.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void repairAll() {
        Map.copyOf(wanted).forEach(this::repair);
    }

    private void repair(Kind kind, Wanted it) {
        if (failed.containsKey(kind) || !it.file().isPublished(it.text())) {
            write(kind, it.file(), it.text());
        }
    }

    private void restore() {
        String answers = read(resolvedFile);
        Set<String> unknown =
                answers.lines()
                        .filter(it -> it.startsWith(NO_ADDRESS))
                        .map(it -> it.substring(NO_ADDRESS.length()))
                        .collect(Collectors.toSet());
        SequencedMap<String, HostsFile.Host> listed =
                new LinkedHashMap<>(HostsFile.parse(read(hostsFile)).hosts());
        listed.putAll(HostsFile.parse(read(forwardFile)).filter(HostsFile.Host::hasAlias).hosts());
        hosts.restore(
                HostsSelection.Result.restored(
                        new HostsFile(listed), HostsFile.parse(answers), unknown));
        if (!selection().resolved().hosts().isEmpty() || !unknown.isEmpty()) {
            wanted.put(Kind.HOSTS_SYSTEM, new Wanted(resolvedFile, answers(selection())));
        }
    }

    private static String answers(HostsSelection.Result selection) {
        return selection.answered().stream()
                .filter(it -> selection.resolved().addresses(it).isEmpty())
                .sorted()
                .map(it -> NO_ADDRESS + it + "\n")
                .collect(Collectors.joining("", selection.resolved().text(RESOLVED_HEADER), ""));
    }

    private static String read(ResolverFile file) {
        try {
            return file.read();
        } catch (NoSuchFileException _) {
            return ""; // the first start
        } catch (IOException e) {
            LOG.log(Level.WARNING, "dns: cannot read {0}: {1}", file.path(), e.toString());
            return "";
        }
    }

    private void clear() {
        write(Kind.INETRC, inetrc, Inetrc.MARK);
        write(Kind.INETRC_FORWARD, forwardInetrc, Inetrc.MARK);
        writeHosts(HostsFile.EMPTY, HostsFile.EMPTY);
    }

    private void refresh(Optional<InetSocketAddress> server) {
        List<Object> version = ResolverSettings.version();
        if (version.equals(systemVersion)) {
            hosts.tick();
            return;
        }
        systemVersion = version;
        ResolverSettings system = ResolverSettings.read();
        hosts.systemChanged(system);
        Inetrc forward = new Inetrc(server, forwardFile.path(), system);
        write(Kind.INETRC_FORWARD, forwardInetrc, forward.after(""));
        write(Kind.INETRC, inetrc, new Inetrc(server, hostsFile.path(), system).after(""));
    }

    private void write(HostsSelection.Result selection) {
        writeHosts(selection.plainFile(), selection.forwardFile());
        if (!selection.resolved().equals(selection().resolved())
                || !selection.answered().equals(selection().answered())) {
            write(Kind.HOSTS_SYSTEM, resolvedFile, answers(selection));
        }
    }

    private void writeHosts(HostsFile plain, HostsFile forward) {
        String text = plain.text();
        write(Kind.HOSTS_FORWARD, forwardFile, forward.text());
        // COMPAT(0.10.0): running nodes with its client follow hosts.client instead of hosts.
        write(Kind.HOSTS_CLIENT, clientFile, text);
        write(Kind.HOSTS, hostsFile, text);
    }

    private void write(Kind kind, ResolverFile file, String text) {
        wanted.put(kind, new Wanted(file, text));
        try {
            file.publish(text);
            failed.remove(kind);
        } catch (IOException e) {
            LOG.log(
                    failed.put(kind, kind.failed(file.path(), e)) == null
                            ? Level.WARNING
                            : Level.DEBUG,
                    "dns: cannot write {0}, and will keep trying: {1}",
                    file.path(),
                    e.toString());
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            var _ = thread.awaitTermination(1, TimeUnit.SECONDS); // the disk may hang
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
