package io.epmesh.core.mesh;

import io.epmesh.base.files.FileErrors;
import io.epmesh.base.files.WriteTrial;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.journal.Journal;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Optional;

/// The peer's data directory: its identity and its journal, locked while the peer runs.
///
/// @param identity of this run
/// @param journal open; empty if the directory cannot be written, and then mappings are refused
/// @param lock held until [#close]
/// @param failure why there is no journal
public record DataDirectory(
        Identity identity,
        Optional<Journal.Opened> journal,
        Optional<FileChannel> lock,
        Optional<IOException> failure)
        implements AutoCloseable {
    private static final Logger LOG = System.getLogger(DataDirectory.class.getName());

    /// Another peer uses the directory.
    public static final class InUseException extends Exception {
        private static final long serialVersionUID = 1L;

        public InUseException(Path directory) {
            super(
                    ("data-dir: %s is in use by another peer. Each peer on a host needs its own"
                                    + " data-dir, epmd-port, gossip-port and http")
                            .formatted(directory));
        }
    }

    /// Opens the directory for a mesh. If it cannot be read and written, logs an error and runs
    /// without it.
    ///
    /// @throws Journal.NewerFormatException if a newer version wrote the directory: this peer must
    ///   not start
    public static DataDirectory open(Path directory, String mesh)
            throws InUseException, Journal.NewerFormatException {
        return open(directory, mesh, Optional.empty(), Level.ERROR);
    }

    /// Fails if [#open] could not use the directory. Takes no lock and leaves all files unchanged,
    /// so a peer may be running in it.
    public static void check(Path directory) throws IOException {
        WriteTrial.inOrAbove(directory);
        try {
            Path lock = directory.resolve("lock");
            if (Files.exists(lock)) { // closing the file would release this process's lock on it
                lock.getFileSystem().provider().checkAccess(lock, AccessMode.WRITE);
            }
            var _ = MeshFiles.label(directory);
            Journal.check(directory.resolve(MeshFiles.JOURNAL));
            var _ = Identity.storedPeer(directory);
        } catch (Identity.DamagedException _) {
            // A start replaces a damaged identity.
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot use %s (%s)".formatted(e.getFile(), FileErrors.reason(e)), e);
        }
    }

    /// Tries again to open a directory that could not be used. The caller must use the result in
    /// place of this object. If the attempt fails, the result keeps the current identity.
    DataDirectory retry(Path directory, String mesh)
            throws InUseException, Journal.NewerFormatException {
        DataDirectory next = open(directory, mesh, lock, Level.DEBUG);
        if (next.journal.isEmpty()) {
            return new DataDirectory(identity, journal, next.lock, next.failure);
        }
        LOG.log(
                Level.INFO,
                "data-dir {0} works again: this peer is now {1}",
                directory,
                next.identity.peer());
        return next;
    }

    private static DataDirectory open(
            Path directory, String mesh, Optional<FileChannel> held, Level failure)
            throws InUseException, Journal.NewerFormatException {
        Optional<FileChannel> lock = held;
        try {
            Files.createDirectories(directory);
            lock = held.isPresent() ? held : Optional.of(lock(directory));
            MeshFiles.select(directory, mesh);
            return new DataDirectory(
                    identity(directory), Optional.of(journal(directory)), lock, Optional.empty());
        } catch (Journal.NewerFormatException e) {
            lock.ifPresent(DataDirectory::close);
            throw e;
        } catch (IOException e) {
            LOG.log(
                    failure,
                    "cannot use data-dir {0} ({1}): this peer runs with a temporary identity and"
                            + " refuses changes to mappings until the directory can be written",
                    directory,
                    e.toString());
            return none(lock, e);
        }
    }

    private static Identity identity(Path directory) throws IOException {
        try {
            return Identity.load(directory, new SecureRandom(), micros());
        } catch (Identity.DamagedException e) {
            Path aside = directory.resolve("identity.damaged");
            Files.move(directory.resolve("identity"), aside, StandardCopyOption.REPLACE_EXISTING);
            LOG.log(
                    Level.WARNING,
                    "identity: damaged file moved to {0}; this peer takes a new id",
                    aside);
            return Identity.renew(directory, new SecureRandom(), micros());
        }
    }

    /// Runs without a directory while the disk hangs, under a temporary identity.
    static DataDirectory none() {
        return none(Optional.empty(), new IOException("the disk does not answer"));
    }

    private static DataDirectory none(Optional<FileChannel> lock, IOException failure) {
        return new DataDirectory(
                Identity.ephemeral(new SecureRandom(), micros()),
                Optional.empty(),
                lock,
                Optional.of(failure));
    }

    /// Takes a new identity, because the mesh has forgotten this one or another peer uses it.
    static void renew(Path directory, boolean wasForgotten) throws IOException {
        Identity fresh = Identity.renew(directory, new SecureRandom(), micros());
        if (wasForgotten) {
            LOG.log(
                    Level.WARNING,
                    "the mesh has forgotten this peer while it could not be reached, as"
                            + " `epmesh forget` does: it joins again as {0}",
                    fresh.peer());
            return;
        }
        LOG.log(
                Level.WARNING,
                "another peer uses the identity in {0}, probably from a copy or a restored"
                        + " backup: this peer is now {1}",
                directory,
                fresh.peer());
    }

    @Override
    public void close() {
        lock.ifPresent(DataDirectory::close);
    }

    private static void close(FileChannel lock) {
        try {
            lock.close();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "data-dir: cannot release the lock: {0}", e.toString());
        }
    }

    private static Journal.Opened journal(Path directory) throws IOException {
        Journal.Opened opened = Journal.open(directory.resolve(MeshFiles.JOURNAL));
        if (opened.cutBytes() > 0) {
            LOG.log(
                    Level.INFO,
                    "journal: removed an incomplete record, bytes: {0}",
                    opened.cutBytes());
        }
        opened.setAside()
                .ifPresent(aside ->
                        LOG.log(
                                Level.ERROR,
                                "journal: damaged file moved to {0}; records kept: {1}, the other"
                                        + " peers will send the rest",
                                aside,
                                opened.records().size()));
        return opened;
    }

    /// Locks an existing directory until the channel is closed.
    public static FileChannel lock(Path directory) throws IOException, InUseException {
        FileChannel channel =
                FileChannel.open(
                        directory.resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            // this process holds the lock, so the directory is in use as well
        }
        channel.close();
        throw new InUseException(directory);
    }

    private static long micros() {
        return System.currentTimeMillis() * 1_000;
    }
}
