package io.epmesh.api.disk;

import io.epmesh.base.system.ShellLine;
import io.epmesh.base.threads.TaskThread;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Keeps the permissions in a data directory strict, because Erlang runs one of its files as code,
/// and another is a private key. The thread `data-modes` owns the mutable field.
///
/// New files get their modes from the launcher's umask. This class removes group and world write
/// permission from the peer's files, and world read permission from those in `tls`. It never adds
/// permissions, and leaves other files alone.
public final class DataModes implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DataModes.class.getName());

    private static final int CHECK_SECONDS = 5;

    private static final String FILES =
            "{inetrc,inetrc.forward,hosts,hosts.client,hosts.forward,hosts.system,identity,"
                    + "*.journal,lock,mesh,members,peers,brought,left,drained,"
                    + "addresses,epmd-port,epmd-address,port-base,*.kept,epmd.log}";
    private static final String TLS_FILES = "{*.pem,*.args,ssl_dist.conf}";

    /// Marks a directory that several users share on purpose, such as `/tmp`.
    private static final int STICKY = 01000;

    private static final int SET_GID = 02000;

    private final Path directory;
    private final TaskThread thread;

    /// The problems that the last round could not correct. Each is logged only once.
    private List<String> problems = List.of();

    /// A file whose permissions are too wide.
    ///
    /// @param wanted its mode without the excess permissions
    public record Excess(Path file, int mode, int wanted) {
        @Override
        public String toString() {
            return "%s has mode %04o (expected: %04o)".formatted(file, mode, wanted);
        }
    }

    public DataModes(Path directory, Consumer<Throwable> onBug) {
        this.directory = directory;
        this.thread = new TaskThread("data-modes", onBug);
    }

    /// {@return the files that are too open, as far as this user can see them}
    public static List<Excess> excesses(Path directory) throws IOException {
        List<Excess> found = new ArrayList<>();
        check(directory, 0755, found);
        check(directory, FILES, 0644, found);
        check(directory, "tls", 0750, found);
        check(directory.resolve("tls"), TLS_FILES, 0640, found);
        return found;
    }

    private static void check(Path parent, String glob, int allowed, List<Excess> found)
            throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(parent, glob)) {
            for (Path file : files) {
                if (!Files.isSymbolicLink(file)) {
                    check(file, allowed, found);
                }
            }
        } catch (NoSuchFileException | NotDirectoryException | AccessDeniedException _) {
            // this user can see nothing there
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private static void check(Path file, int allowed, List<Excess> found) throws IOException {
        try {
            int mode = (int) Files.getAttribute(file, "unix:mode") & 07777;
            // The set-group-ID bit stays, since it decides which group can read the nodes' key.
            int wanted = mode & (07000 | allowed);
            if (mode != wanted) {
                found.add(new Excess(file, mode, wanted));
            }
        } catch (NoSuchFileException | AccessDeniedException _) {
            // it is gone, or this user cannot see it
        }
    }

    public void start() {
        var _ = thread.scheduleWithFixedDelay(this::fix, 0, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    public void fix() {
        List<String> left = new ArrayList<>();
        try {
            excesses(directory).forEach(it -> fix(it, left));
        } catch (IOException e) {
            left.add("cannot check the modes in %s: %s".formatted(directory, e));
        }
        left.stream()
                .filter(it -> !problems.contains(it))
                .forEach(it -> LOG.log(Level.WARNING, "data-dir: {0}", it));
        problems = left;
    }

    private void fix(Excess excess, List<String> left) {
        if ((excess.mode() & STICKY) != 0) {
            left.add(excess + ". Give the peer a directory that it does not share");
            return;
        }
        try {
            if (excess.file().equals(directory.resolve("tls")) && (excess.mode() & SET_GID) != 0) {
                fixKeepingGroup(excess, left);
            } else {
                Files.setAttribute(excess.file(), "unix:mode", excess.wanted());
            }
            LOG.log(Level.WARNING, "data-dir: {0}, which is now corrected", excess);
        } catch (IOException e) {
            left.add("%s, and the peer cannot change that: %s".formatted(excess, e));
        }
    }

    private static void fixKeepingGroup(Excess tls, List<String> left) throws IOException {
        try {
            TlsDrafts.prepare(tls.file());
        } catch (IOException e) {
            left.add(
                    "nodes may be unable to read the next certificate (%s). As root: chmod g+s %s"
                            .formatted(e, ShellLine.quote(tls.file())));
        }
        try {
            Files.setAttribute(tls.file(), "unix:mode", tls.wanted());
        } catch (IOException _) {
            // systemd's RestrictSUIDSGID refuses every mode with this bit.
            Files.setAttribute(tls.file(), "unix:mode", tls.wanted() & ~SET_GID);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
