package io.epmesh.node.config;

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
    /// The value of `key-file` in the settings if a variable or a pipe has the key.
    public static final String NOT_SHOWN = "(not shown)";

    /// The only variable that may hold the text of the mesh's key.
    static final String KEY_VARIABLE = "EPMESH_KEY";

    /// A PEM header, its start in base64, and how the body of a P-256 key in PKCS #8 begins, in its
    /// short and its long form.
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN|LS0tLS1CRUdJT|CAQAwEwYHKoZIzj0|AgEAMBMGByqGSM49");

    /// Begins at a directory, ends with an extension, or has only words and slashes.
    private static final Pattern PATH =
            Pattern.compile("[.~]*/.*[^=]|.*\\.[a-z]{2,8}|[a-z_-]+/[a-z_/-]+");

    private static final int MIN_TOKEN_LENGTH = 16;

    /// One long word, unless it is only a rule of punctuation, or an Erlang term in a comment.
    private static final Pattern TOKEN =
            Pattern.compile("(?!%++\\{.*}\\.)(?=\\p{Punct}*+\\p{Alnum})[!-~]{16,256}\\s*+");

    private static final int SAMPLE_BYTES = 512;

    private Secrets() {}

    /// Checks a text that a message may repeat.
    ///
    /// @param place names the text in the message
    /// @throws ConfigurationException if the text has a key in it
    public static void refuseKey(String text, String place) throws ConfigurationException {
        if (KEY.matcher(text).find()) {
            throw new ConfigurationException(
                    ("%s holds the text of a key, which is not shown here. Put the text into the"
                                    + " variable %s, or name its file in key-file")
                            .formatted(place, KEY_VARIABLE));
        }
    }

    /// {@return whether the content of a file looks like a key, a token or a cookie}
    public static boolean mayBeSecret(String content) {
        return KEY.matcher(content).lookingAt() || TOKEN.matcher(content).matches();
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

    /// A token or a password has no form to know it by. So where the file of a secret is expected,
    /// a value must name a file or look like a path.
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
