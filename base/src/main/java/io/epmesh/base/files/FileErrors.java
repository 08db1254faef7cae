package io.epmesh.base.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/// Says why an operation on a file failed. For some errors, Java's message names only the file.
public final class FileErrors {
    private FileErrors() {}

    /// {@return the operating system's error text, without the file name}
    public static String reason(Exception cause) {
        String text =
                switch (cause) {
                    case AccessDeniedException _ -> "Permission denied";
                    case NoSuchFileException _ -> "No such file or directory";
                    case FileSystemException e -> e.getReason();
                    default -> cause.getMessage();
                };
        return Objects.requireNonNullElse(text, cause.toString());
    }

    /// Whether there may be a file that this user cannot read.
    public static boolean isUnreadable(Path file) {
        return !Files.isReadable(file) && !Files.notExists(file);
    }

    /// Whether the permissions of a parent directory keep this user from seeing the file. In that
    /// case `Files.exists` and similar methods return false, as they do for a missing file.
    public static boolean isInaccessible(Path file) {
        try {
            file.getFileSystem().provider().checkAccess(file);
            return false;
        } catch (IOException e) {
            return e instanceof AccessDeniedException;
        }
    }
}
