package io.epmesh.api;

import io.epmesh.api.config.Operator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A token for the peers of tests, in a file that commands can find.
public final class Tokens {
    public static final Operator OPERATOR = create();

    private Tokens() {}

    private static Operator create() {
        try {
            Path file = Files.createTempFile("epmesh-token", "");
            file.toFile().deleteOnExit();
            return Operator.read(Files.writeString(file, "the-token-of-the-tests"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
