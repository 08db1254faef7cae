package io.epmesh.node.mesh;

import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.journal.Journal;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Optional;

/// The peer's data directory: its identity and its journal, locked while the peer runs.
///
/// @param identity of this run
/// @param journal open; empty if the directory cannot be written, and then mappings are refused
/// @param lock held until [#close]
public record DataDirectory(
        Identity identity, Optional<Journal.Opened> journal, Optional<FileChannel> lock)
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

    /// Opens the directory. If it cannot be read and written, logs an error and runs without it.
    ///
    /// @throws Journal.NewerFormatException if a newer version was here: this one must not start
    static DataDirectory open(Path directory) throws InUseException, Journal.NewerFormatException {
        Optional<FileChannel> lock = Optional.empty();
        try {
            Files.createDirectories(directory);
            lock = Optional.of(lock(directory));
            Identity identity = Identity.load(directory, new SecureRandom(), micros());
            return new DataDirectory(identity, Optional.of(journal(directory)), lock);
        } catch (Journal.NewerFormatException e) {
            lock.ifPresent(DataDirectory::close);
            throw e;
        } catch (IOException e) {
            LOG.log(
                    Level.ERROR,
                    "cannot use data-dir {0} ({1}): this peer runs with a temporary identity and"
                            + " refuses changes to mappings",
                    directory,
                    e.toString());
            return none(lock);
        }
    }

    /// Runs without a directory, under a temporary identity.
    static DataDirectory none() {
        return none(Optional.empty());
    }

    private static DataDirectory none(Optional<FileChannel> lock) {
        return new DataDirectory(
                Identity.transientOne(new SecureRandom(), micros()), Optional.empty(), lock);
    }

    /// Takes a new identity, because another peer uses this one.
    static void renew(Path directory) throws IOException {
        Identity fresh = Identity.renew(directory, new SecureRandom(), micros());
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
        Journal.Opened opened = Journal.open(directory.resolve("mappings.journal"));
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
            // this process holds it, which counts like any other
        }
        channel.close();
        throw new InUseException(directory);
    }

    private static long micros() {
        return System.currentTimeMillis() * 1_000;
    }
}
