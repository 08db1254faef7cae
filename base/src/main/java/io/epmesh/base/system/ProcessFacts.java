package io.epmesh.base.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/// This process as the system sees it: its uptime and memory.
public final class ProcessFacts {
    private static final Path STATUS = Path.of("/proc/self/status");

    private ProcessFacts() {}

    /// {@return the milliseconds since the JVM started}
    public static long uptimeMillis() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }

    /// Resident memory in bytes; empty unless this is Linux.
    public static OptionalLong residentBytes() {
        try {
            return Files.readAllLines(STATUS, ISO_8859_1).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1_024)
                    .findFirst();
        } catch (IOException notLinux) {
            return OptionalLong.empty();
        }
    }
}
