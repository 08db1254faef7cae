package io.epmesh.epmd.requests;

import io.epmesh.epmd.protocol.Extra;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the secret that epmesh's Erlang client sends when it has to register over plain EPMD. The
/// client later presents the secret on its own session connection, to take over that registration.
/// The secret is the Extra of ALIVE2_REQ: `epmesh-resume:` and 32 hexadecimal digits.
///
/// This server never returns that Extra in lookups. Other EPMD servers do, which is harmless,
/// because a secret is valid only for the registration that carried it.
final class ResumeSecret {
    private static final Pattern FORM = Pattern.compile("epmesh-resume:([0-9a-f]{32})");

    private ResumeSecret() {}

    /// The secret in an Extra field; empty if the field does not have the expected form.
    static Optional<String> in(Extra extra) {
        Matcher form = FORM.matcher(new String(extra.toBytes(), StandardCharsets.ISO_8859_1));
        return form.matches() ? Optional.of(form.group(1)) : Optional.empty();
    }
}
