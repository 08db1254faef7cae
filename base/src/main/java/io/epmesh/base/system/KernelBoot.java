package io.epmesh.base.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Identifies the current boot of the kernel. A restarted peer recognizes a running Erlang node
/// mainly by the saved inode of the node's socket, and inodes are valid only within one boot.
public final class KernelBoot {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /// The value on systems without a boot id. On such systems, node registrations do not survive a
    /// restart of the peer.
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
