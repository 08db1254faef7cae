package io.epmesh.base.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Identifies the current boot of the kernel. A node is recognized mainly by the inode of its
/// socket, which means nothing after a reboot.
public final class KernelBoot {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /// The id on systems that have none. Registrations do not survive a restart there.
    public static final String UNKNOWN = "";

    private KernelBoot() {}

    /// {@return the id of this boot, or [#UNKNOWN]}
    public static String id() {
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException e) {
            return UNKNOWN; // not Linux
        }
    }
}
