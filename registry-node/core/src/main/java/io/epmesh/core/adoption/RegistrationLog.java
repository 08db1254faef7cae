package io.epmesh.core.adoption;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.system.KernelBoot;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.gossip.journal.Journal;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This host's registrations on disk. The file is never synced: a power failure causes a reboot,
/// which voids them anyway, and if only the process is killed, the kernel has the data. For one
/// thread at a time, except for [#unwritten].
public final class RegistrationLog implements AutoCloseable {
    private static final Logger LOG = System.getLogger(RegistrationLog.class.getName());

    /// The log is compacted when it exceeds both this size and four times its last compacted size.
    private static final long COMPACT_BYTES = 1 << 20;

    private final Path file;
    private final String boot;

    /// Null until the file could be opened.
    private @Nullable Journal journal;

    /// Invariant: what a reader of the file finds, unless a write has failed. Oldest first.
    private final Map<NodeName, SavedNode> nodes = new LinkedHashMap<>();

    /// The EPMD port of the registrations; 0 if the log does not say.
    private int port;

    private long floor;
    private long compactAt = COMPACT_BYTES;

    /// Why a write failed, until the file is rewritten.
    private volatile Optional<IOException> failure = Optional.empty();

    private RegistrationLog(Path file, @Nullable Journal journal, String boot) {
        this.file = file;
        this.journal = journal;
        this.boot = boot;
    }

    /// Opens the log, or creates it.
    ///
    /// @param file in a directory that exists
    /// @param boot id of this boot of the kernel, or [KernelBoot#UNKNOWN]
    /// @return the log, with the registrations of this boot
    /// @throws IOException if the file cannot be read and written
    public static RegistrationLog open(Path file, String boot) throws IOException {
        Journal.Opened opened = Journal.open(file);
        RegistrationLog log = new RegistrationLog(file, opened.journal(), boot);
        log.read(opened.records());
        opened.setAside()
                .ifPresent(aside ->
                        LOG.log(
                                Level.ERROR,
                                "registrations: damaged file moved to {0}; kept: {1}",
                                aside,
                                log.nodes.size()));
        return log;
    }

    /// An empty log for a file that cannot be opened now. It replaces the file as soon as it can.
    static RegistrationLog unopened(Path file, String boot, IOException failure) {
        RegistrationLog log = new RegistrationLog(file, null, boot);
        log.failure = Optional.of(failure);
        return log;
    }

    /// Describes the write failure if the file is out of date; otherwise empty.
    Optional<UnwrittenFile> unwritten() {
        return failure.map(it -> UnwrittenFile.Kind.REGISTRATIONS.failed(file, it));
    }

    /// Binds the log to an EPMD port, and drops registrations that were made at another port. Their
    /// nodes may be alive, but they belong to the epmd at that port.
    ///
    /// @param wanted the configured port; 0 if the system chooses it
    /// @param served the port to assume if the log names none; 0 if that is unknown too
    void usePort(int wanted, int served) {
        int before = port != 0 ? port : served;
        if (before != 0 && before != wanted && !nodes.isEmpty()) {
            LOG.log(
                    Level.INFO,
                    "registrations: dropped {0} that were made at epmd-port {1}. If that port is"
                            + " still in use, give each port its own data-dir",
                    nodes.size(),
                    Integer.toString(before));
            nodes.clear();
            change(new LogRecord.Boot(boot));
        }
        if (port != wanted) {
            change(new LogRecord.Port(wanted));
        }
    }

    /// Writes the file again if a write has failed.
    void repair() {
        if (failure.isPresent()) {
            rewrite();
        }
    }

    private void read(List<byte[]> records) {
        String recordedBoot = KernelBoot.UNKNOWN;
        for (byte[] payload : records) {
            Optional<LogRecord> decoded = LogCodec.decode(payload);
            if (decoded.isPresent()) {
                if (decoded.get() instanceof LogRecord.Boot(String id)) {
                    recordedBoot = id;
                    nodes.clear();
                }
                apply(decoded.get());
            }
        }
        if (recordedBoot.equals(KernelBoot.UNKNOWN) || !recordedBoot.equals(boot)) {
            nodes.clear();
            append(new LogRecord.Boot(boot));
        }
    }

    private void apply(LogRecord entry) {
        switch (entry) {
            case LogRecord.Boot _ -> {}
            case LogRecord.Port(int number) -> port = number;
            case LogRecord.Held(SavedNode node) -> {
                SavedNode before = nodes.put(node.name(), node);
                if (before != null && before.creation() != node.creation()) {
                    nodes.remove(node.name()); // moves it after the older ones
                    nodes.put(node.name(), node);
                }
                if (node.info().highestVersion() >= 6) {
                    floor = Math.max(floor, node.creation());
                }
            }
            case LogRecord.Freed(NodeName name) -> nodes.remove(name);
            case LogRecord.Floor(long creation) -> floor = Math.max(floor, creation);
        }
    }

    /// {@return the recorded registrations of this boot, oldest first}
    public List<SavedNode> nodes() {
        return List.copyOf(nodes.values());
    }

    /// Whether exactly this registration is recorded.
    boolean holds(SavedNode node) {
        return node.equals(nodes.get(node.name()));
    }

    /// {@return an upper bound of all creations handed out, 32 bits}
    public long creationFloor() {
        return floor;
    }

    /// Records that a creation was handed out, even if its registration is never recorded.
    void raiseCreationFloor(long creation) {
        if (creation > floor) {
            change(new LogRecord.Floor(creation));
        }
    }

    /// Records a registration in place of the last one of its name. This takes a single record, so
    /// a killed peer leaves either the old one or the new one. A different creation moves it to the
    /// end of [#nodes].
    public void put(SavedNode node) {
        change(new LogRecord.Held(node));
    }

    /// Removes the registration of a name, if there is one.
    public void remove(NodeName name) {
        if (nodes.containsKey(name)) {
            change(new LogRecord.Freed(name));
        }
    }

    private void change(LogRecord entry) {
        apply(entry);
        if (failure.isPresent()
                || journal == null
                || journal.size() > compactAt
                || journal.isDetached()) {
            rewrite();
        } else {
            append(entry);
        }
    }

    private void append(LogRecord entry) {
        attempt(journal -> journal.append(LogCodec.encode(entry)));
    }

    private void rewrite() {
        List<byte[]> records = new ArrayList<>();
        Consumer<LogRecord> add = entry -> records.add(LogCodec.encode(entry));
        add.accept(new LogRecord.Floor(floor));
        add.accept(new LogRecord.Boot(boot));
        add.accept(new LogRecord.Port(port));
        nodes.values().forEach(node -> add.accept(new LogRecord.Held(node)));
        attempt(journal -> {
            journal.rewrite(records);
            compactAt = Math.max(COMPACT_BYTES, 4 * journal.size());
        });
    }

    private interface Write {
        void to(Journal journal) throws IOException;
    }

    /// Performs a write, and logs a failure instead of throwing. The peer can keep running, because
    /// the file is needed only to restore registrations after a restart.
    private void attempt(Write write) {
        try {
            if (journal == null) {
                journal = Journal.open(file).journal();
            }
            write.to(journal);
            if (failure.isPresent()) {
                LOG.log(Level.INFO, "registrations: saved again, names: {0}", nodes.size());
            }
            failure = Optional.empty();
        } catch (IOException e) {
            if (failure.isEmpty()) {
                LOG.log(
                        Level.ERROR,
                        "registrations: cannot be saved ({0}): a restart would lose some",
                        e.toString());
            }
            failure = Optional.of(e);
        }
    }

    @Override
    public void close() throws IOException {
        if (journal != null) {
            journal.close();
        }
    }
}
