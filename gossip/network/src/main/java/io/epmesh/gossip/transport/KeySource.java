package io.epmesh.gossip.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Where the mesh's key comes from. Only a file can change while the peer runs.
public sealed interface KeySource {
    /// Reads the key.
    ///
    /// @throws IOException says in one sentence what is wrong, without any part of the key
    MeshKey read() throws IOException;

    /// {@return the file, if the key can be read from it again and by other processes}
    default Optional<Path> file() {
        return this instanceof File(Path path) ? Optional.of(path) : Optional.empty();
    }

    /// Returns a [File] or a [Pipe], depending on the type of `path`. Reads nothing yet.
    static KeySource of(Path path) {
        boolean isPipe =
                Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
        return isPipe ? new Pipe(path) : new File(path);
    }

    /// A regular file, which may be missing.
    record File(Path path) implements KeySource {
        @Override
        public MeshKey read() throws IOException {
            return MeshKey.read(path);
        }
    }

    /// A pipe, which can be read only once, so the key is cached. The first read must finish before
    /// other threads call [#read].
    final class Pipe implements KeySource {
        private final Path path;
        private @Nullable MeshKey key;

        private Pipe(Path path) {
            this.path = path;
        }

        @Override
        public MeshKey read() throws IOException {
            if (key == null) {
                key = MeshKey.read(path);
            }
            return key;
        }
    }

    /// An environment variable with the text of a key file, as it is or in base64.
    record Variable(String name, String value) implements KeySource {
        @Override
        public MeshKey read() throws IOException {
            // Values in environment files cannot span lines, so tools write line breaks as escapes.
            String text = value.replaceAll("\\\\[rn]", "\n");
            if (!text.contains("-----BEGIN")) {
                try {
                    text = new String(Base64.getMimeDecoder().decode(text), UTF_8);
                } catch (IllegalArgumentException notBase64) {
                    text = "";
                }
            }
            if (!text.contains("-----END")) {
                throw new IOException(
                        name
                                + " holds no key (expected: the whole text of a file from 'epmesh"
                                + " keys new', as it is or in base64; key-file takes a path)");
            }
            return MeshKey.of(Pem.parse(text, name), name);
        }

        /// Leaves out the value, which is secret.
        @Override
        public String toString() {
            return name;
        }
    }
}
