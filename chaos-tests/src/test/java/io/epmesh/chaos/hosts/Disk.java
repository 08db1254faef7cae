package io.epmesh.chaos.hosts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// The disk under a peer's data directory: a small ext4 in a file. Synced data is in the file; the
/// rest may be only in the kernel's memory, and is lost without power. Used by one thread.
///
/// @param image the file
/// @param mount where it is mounted
public record Disk(Path image, Path mount) {
    private static final String SIZE = "32M";

    /// Creates and mounts an empty disk.
    static Disk make(Path image, Path mount) throws IOException {
        Commands.run("truncate", "--size", SIZE, "" + image).orFail();
        Commands.run("mkfs.ext4", "-q", "-F", "-m", "0", "" + image).orFail();
        Files.createDirectory(mount);
        Disk disk = new Disk(image, mount);
        disk.mountIt();
        return disk;
    }

    /// Fills the disk, so that nothing more can be written until [#free].
    public void fill() {
        Finished filled = Commands.run("sh", "-c", "cat /dev/zero >\"$0\"", "" + filler());
        if (!filled.err().contains("No space left")) {
            throw new AssertionError("the disk is not full: " + filled);
        }
    }

    public void free() throws IOException {
        Files.deleteIfExists(filler());
    }

    /// Deletes all files. The peer must be stopped.
    public void erase() {
        Commands.run("find", "" + mount, "-type", "f", "-delete").orFail();
    }

    /// Copies the files of a disk that is in use. Skips temporary `.new` files, which may vanish.
    public void copyFrom(Disk original) throws IOException {
        try (var files = Files.newDirectoryStream(original.mount, Files::isRegularFile)) {
            for (Path file : files) {
                if (!file.toString().endsWith(".new")) {
                    Files.copy(file, mount.resolve(file.getFileName()));
                }
            }
        }
        Commands.run("sync", "--file-system", "" + mount).orFail();
    }

    /// Discards unsynced data, as a power failure would. The host must be stopped.
    public void losePower() throws IOException {
        Path left = image.resolveSibling("left");
        Commands.run("cp", "--sparse=always", "" + image, "" + left).orFail();
        unmount();
        Files.move(left, image, StandardCopyOption.REPLACE_EXISTING);
        mountIt();
    }

    void unmount() {
        Commands.run("umount", "" + mount).orFail();
    }

    private void mountIt() {
        Commands.run("mount", "-o", "loop", "" + image, "" + mount).orFail();
    }

    private Path filler() {
        return mount.resolve("filler");
    }
}
