package io.epmesh.node.config;

import java.io.File;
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
            throw new ConfigurationException(
                    ("%s: no such file. The value is not shown, since it may be the secret itself"
                                    + " (expected: the path of a file; from %s)")
                            .formatted(key.key(), setting.origin()));
        }
    }
}
