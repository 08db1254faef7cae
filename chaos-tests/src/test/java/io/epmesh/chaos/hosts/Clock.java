package io.epmesh.chaos.hosts;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// The wall clock of a host's peer, which can be stepped. All hosts share the kernel's clock, so a
/// library of ours between the process and the kernel adds an offset from a file. Elapsed times are
/// not affected, just as with a real step. A host without this file has the machine's clock.
///
/// @param file holds the offset, seconds in 64 bits
public record Clock(Path file) {
    /// Built from `clock.c` by bin/chaos; empty where there is no compiler.
    static final String LIBRARY = System.getenv().getOrDefault("CHAOS_CLOCK_LIBRARY", "");

    public static Clock of(Host host) {
        return new Clock(host.directory().resolve("clock"));
    }

    /// Whether clocks can be stepped here.
    public static boolean canBeStepped() {
        return !LIBRARY.isEmpty();
    }

    /// Sets how many seconds this clock is ahead of the machine's clock.
    public void step(long seconds) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        bytes.putLong(seconds).flip();
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(bytes, 0);
        }
    }

    /// How many seconds this clock is ahead of the machine's clock.
    public long offset() throws IOException {
        byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[Long.BYTES];
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getLong();
    }

    /// The prefix that makes a command use this clock.
    List<String> command() {
        return Files.exists(file)
                ? List.of("env", "LD_PRELOAD=" + LIBRARY, "CHAOS_CLOCK=" + file)
                : List.of();
    }
}
