package io.epmesh.core.mesh;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.gossip.Limits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The file `members`, with a line for each [SavedPeer], the line `names NAME...` with the host
/// names by which they know this host, and the line `left` if this peer has left the mesh. The
/// thread `members` writes it, and owns the mutable fields. A peer runs on if the file is damaged
/// or cannot be written.
final class SavedPeersFile implements AutoCloseable {
    static final String NAME = "members";

    private static final System.Logger LOG = System.getLogger(SavedPeersFile.class.getName());

    /// The delay before a write, so that peers that join together cause only one write.
    private static final long DELAY_MILLIS = 300;

    private static final long RETRY_MILLIS = 5_000;

    private static final String LEFT = "left";
    private static final String NAMES = "names ";

    private final Path file;
    private final Supplier<List<SavedPeer>> members;
    private final Supplier<List<String>> hostNames;
    private final TaskThread thread;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private List<String> written = List.of();
    private volatile boolean hasLeft;
    private volatile Optional<IOException> failure = Optional.empty();

    /// @param members supplies the current members
    /// @param hostNames supplies the current names of this host
    SavedPeersFile(
            Path directory,
            Supplier<List<SavedPeer>> members,
            Supplier<List<String>> hostNames,
            Consumer<Throwable> onBug) {
        this.file = directory.resolve(NAME);
        this.members = members;
        this.hostNames = hostNames;
        this.thread = new TaskThread(NAME, onBug);
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // after close
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /// Reads the saved peers, skipping invalid lines. Call this before [#changed].
    List<SavedPeer> read() {
        try (Stream<String> lines = Files.lines(file, ISO_8859_1)) {
            written = lines.limit(Limits.OWNERS).toList();
        } catch (NoSuchFileException _) {
            // this peer has not met another one yet
        } catch (IOException | UncheckedIOException e) {
            LOG.log(Level.WARNING, "data-dir: cannot read {0}: {1}", file, e.toString());
        }
        return written.stream().flatMap(line -> SavedPeer.parse(line).stream()).toList();
    }

    /// Whether this peer left the mesh before it last stopped. Call this between [#read] and
    /// [#changed].
    boolean saysLeft() {
        return written.contains(LEFT);
    }

    /// Whether this host has a name that it did not have before the peer last stopped. Call this
    /// between [#read] and [#changed]. A file of version 0.7.0 or older has no names.
    boolean saysRenamed() {
        return written.stream()
                .filter(line -> line.startsWith(NAMES))
                .map(line -> List.of(line.substring(NAMES.length()).split(" ", -1)))
                .anyMatch(saved -> !saved.containsAll(encodedNames()));
    }

    /// Leaves out addresses, which nodes need not resolve.
    private List<String> encodedNames() {
        return hostNames.get().stream()
                .filter(it -> Addresses.parse(it).isEmpty())
                .map(it -> URLEncoder.encode(it, StandardCharsets.UTF_8))
                .toList();
    }

    /// Records that this peer has left the mesh. Any thread may call.
    void left() {
        hasLeft = true;
        changed();
    }

    /// Writes the file soon. Any thread may call.
    void changed() {
        writeIn(DELAY_MILLIS);
    }

    /// {@return the file, if its last write failed} Any thread may call.
    Optional<UnwrittenFile> unwritten() {
        return failure.map(it -> UnwrittenFile.Kind.MEMBERS.failed(file, it));
    }

    private void writeIn(long millis) {
        if (isScheduled.compareAndSet(false, true)) {
            var _ = thread.schedule(this::write, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void write() {
        isScheduled.set(false);
        List<String> lines = new ArrayList<>();
        members.get().stream().map(SavedPeer::line).sorted().forEach(lines::add);
        if (!lines.isEmpty()) {
            lines.add(NAMES + String.join(" ", encodedNames()));
        }
        if (hasLeft) {
            lines.add(LEFT);
        }
        try {
            if (!lines.equals(written)) {
                AtomicFile.write(
                        file, lines.stream().map(it -> it + "\n").collect(Collectors.joining()));
                written = lines;
            }
            failure = Optional.empty();
        } catch (IOException e) {
            LOG.log(
                    failure.isPresent() ? Level.DEBUG : Level.WARNING,
                    "data-dir: cannot write {0}, and will keep trying: {1}",
                    file,
                    e.toString());
            failure = Optional.of(e);
            writeIn(RETRY_MILLIS);
        }
    }

    @Override
    public void close() {
        if (isScheduled.get()) {
            thread.execute(this::write);
        }
        thread.shutdown();
        try {
            var _ = thread.awaitTermination(1, TimeUnit.SECONDS); // the disk may hang
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
