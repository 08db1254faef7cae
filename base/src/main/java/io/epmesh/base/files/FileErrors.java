package io.epmesh.base.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/// Says why an operation on a file failed. For some errors, Java's message names only the file.
public final class FileErrors {
    private FileErrors() {}

    /// {@return the system's words, without the name of the file}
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

    /// Whether a directory on the way keeps this user from seeing the file. `Files.exists` and its
    /// relatives return false then, as for a missing file.
    public static boolean isInaccessible(Path file) {
        try {
            file.getFileSystem().provider().checkAccess(file);
            return false;
        } catch (IOException e) {
            return e instanceof AccessDeniedException;
        }
    }
}
