package io.epmesh.epmd.requests;

import io.epmesh.epmd.protocol.Extra;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The secret with which an Erlang client later moves a plain registration into its session. It
/// comes as the Extra of ALIVE2_REQ: `epmesh-resume:` and 32 hexadecimal digits.
///
/// This server never shows that Extra. Others do, but a secret counts only for the connection that
/// has brought it.
final class ResumeSecret {
    private static final Pattern FORM = Pattern.compile("epmesh-resume:([0-9a-f]{32})");

    private ResumeSecret() {}

    /// Empty for any other Extra.
    static Optional<String> in(Extra extra) {
        Matcher form = FORM.matcher(new String(extra.toBytes(), StandardCharsets.ISO_8859_1));
        return form.matches() ? Optional.of(form.group(1)) : Optional.empty();
    }
}
