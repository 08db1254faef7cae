package io.epmesh.chaos.hosts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Moves threads into a host's network namespace, so that their sockets belong to that host.
/// Starting a process for each lookup instead would use more CPU than all peers together.
public final class Namespace {
    private static final int O_RDONLY = 0;
    private static final int CLONE_NEWNET = 0x4000_0000;

    private Namespace() {}

    private static final ThreadLocal<@Nullable Entered> ENTERED = new ThreadLocal<>();

    /// The namespace that a thread is in.
    private record Entered(Supplier<Path> where, Object inode) {}

    /// Moves the calling platform thread into a namespace.
    ///
    /// @param where finds its current file
    /// @return false if the host is off, in which case the thread stays where it is
    static boolean enter(Supplier<Path> where) {
        Path path = where.get();
        Optional<Object> inode = inode(path);
        if (inode.isEmpty()) {
            return false;
        }
        int file;
        try {
            file = Libc.open(path.toString(), O_RDONLY);
        } catch (IllegalStateException failure) {
            // A restarted host has another path, so a file that has gone does not come back.
            if (inode(path).isEmpty()) {
                return false;
            }
            throw failure;
        }
        try {
            Libc.call("setns", file, CLONE_NEWNET);
        } finally {
            Libc.call("close", file);
        }
        ENTERED.set(new Entered(where, inode.get()));
        return true;
    }

    /// Enters the namespace again if the host was restarted. For threads that keep opening sockets.
    public static void renew() {
        Entered here = ENTERED.get();
        if (here != null
                && inode(here.where.get()).filter(now -> !now.equals(here.inode)).isPresent()) {
            boolean _ = enter(here.where);
        }
    }

    private static Optional<Object> inode(Path file) {
        try {
            return Optional.of(Files.getAttribute(file, "unix:ino"));
        } catch (IOException off) {
            return Optional.empty();
        }
    }
}
