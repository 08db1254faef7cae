package io.epmesh.api.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.epmesh.base.files.FileErrors;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds secrets that were given in the wrong place, before a message or `config show` repeats
/// them.
public final class Secrets {
    /// Displayed as the value of `key-file` if the key comes from an environment variable or a
    /// pipe.
    public static final String NOT_SHOWN = "(not shown)";

    /// The only variable that may hold the text of the mesh's key.
    static final String KEY_VARIABLE = "EPMESH_KEY";

    /// Signs of key material: a PEM header, a base64-encoded PEM header, or the start of a base64
    /// P-256 key in either the short or the long PKCS #8 encoding.
    private static final List<String> KEY_SIGNS =
            List.of("-----BEGIN", "LS0tLS1CRUdJT", "CAQAwEwYHKoZIzj0", "AgEAMBMGByqGSM49");

    /// Matches text that looks like a file path: it starts like `/`, `./` or `~/`, ends with an
    /// extension, or consists of lower-case words and slashes.
    private static final Pattern PATH =
            Pattern.compile("[.~]*/.*[^=]|.*\\.[a-z]{2,8}|[a-z_-]+/[a-z_/-]+");

    private static final int MIN_TOKEN_LENGTH = 16;

    /// Matches text that looks like a token: 16 to 256 printable characters without spaces.
    /// Excludes separator lines made of punctuation, and commented-out Erlang terms.
    private static final Pattern TOKEN =
            Pattern.compile("(?!%++\\{.*}\\.)(?=\\p{Punct}*+\\p{Alnum})[!-~]{16,256}\\s*+");

    private static final int SAMPLE_BYTES = 512;

    private Secrets() {}

    /// Rejects text that contains key material, before an error message can quote it.
    ///
    /// @param place where the text came from, for the error message
    /// @throws ConfigurationException if the text contains a key
    public static void refuseKey(String text, String place) throws ConfigurationException {
        if (KEY_SIGNS.stream().anyMatch(text::contains)) {
            throw new ConfigurationException(
                    ("%s holds the text of a key, which is not shown here. Put the text into the"
                                    + " variable %s, or name its file in key-file")
                            .formatted(place, KEY_VARIABLE));
        }
    }

    /// {@return whether the content of a file looks like a key, a token or a cookie}
    public static boolean mayBeSecret(String content) {
        return KEY_SIGNS.stream().anyMatch(content::startsWith) || TOKEN.matcher(content).matches();
    }

    /// Checks that the log would not be appended to a secret or to the configuration.
    ///
    /// @param config the file of `--config`
    public static void refuseAsLog(Configuration peer, Optional<Path> config)
            throws ConfigurationException, IOException {
        Path log =
                peer.logFile().filter(Files::isRegularFile).filter(Files::isReadable).orElse(null);
        if (log == null) {
            return;
        }
        boolean isOtherFile;
        try (InputStream in = Files.newInputStream(log)) {
            isOtherFile = mayBeSecret(new String(in.readNBytes(SAMPLE_BYTES), ISO_8859_1));
        }
        Optional<Path> password =
                Optional.of(Path.of(peer.value(ConfigurationKey.JOIN_PASSWORD_FILE)))
                        .filter(Path::isAbsolute);
        for (Optional<Path> input :
                List.of(config, peer.gossip().keyFile(), peer.operatorFile(), password)) {
            isOtherFile |=
                    input.filter(Files::exists).isPresent() && Files.isSameFile(input.get(), log);
        }
        if (isOtherFile) {
            throw new ConfigurationException(
                    "log-file: %s holds a secret or the configuration (expected: a log, or a new file)"
                            .formatted(log));
        }
    }

    /// Rejects a secret that was given instead of the path of its file. Tokens and passwords have
    /// no recognisable format, so the value must name an existing file or look like a path.
    ///
    /// @throws ConfigurationException if the value may be the secret itself
    static void refuseInPlaceOfFile(ConfigurationKey key, Setting setting)
            throws ConfigurationException {
        String value = setting.value();
        boolean mayBeSecret =
                switch (key) {
                    case KEY_FILE, OPERATOR_FILE -> value.length() >= MIN_TOKEN_LENGTH;
                    case JOIN_PASSWORD_FILE ->
                            !value.isEmpty() && !value.equalsIgnoreCase(Syntax.NONE);
                    default -> false;
                };
        if (mayBeSecret && !PATH.matcher(value).matches() && !new File(value).exists()) {
            boolean isDenied = isInaccessible(value);
            throw new ConfigurationException(
                    key,
                    ("%s: %s. The value is not shown, since it may be the secret itself"
                                    + " (expected: the path of a file; from %s)")
                            .formatted(
                                    key.key(),
                                    isDenied ? "this user cannot read it" : "no such file",
                                    setting.origin()));
        }
    }

    private static boolean isInaccessible(String value) {
        try {
            return FileErrors.isInaccessible(Path.of(value));
        } catch (InvalidPathException notAPath) {
            return false;
        }
    }
}
