package io.epmesh.chaos.hosts;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/// How a command ended.
///
/// @param command what ran, for messages
/// @param exit its exit code
/// @param out its standard output
/// @param err its standard error
public record Finished(String command, int exit, String out, String err) {
    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

    /// Returns this if the command succeeded.
    ///
    /// @throws AssertionError with all its output if it failed
    public Finished orFail() {
        if (exit != 0) {
            throw new AssertionError(toString());
        }
        return this;
    }

    /// Like [#orFail], for a command such as `epmesh cut` that creates a rule. Such a command exits
    /// with 1 if a relay has not confirmed the rule within about a second. That is tolerated unless
    /// timing is being tested (see [Timing]).
    public Finished orFailUnlessLate() {
        return exit == 1 && out.contains("silent: ") && !Timing.DECIDES ? this : orFail();
    }

    @Override
    public String toString() {
        return "%s: exit %d%nout: %s%nerr: %s".formatted(command, exit, out, err);
    }

    /// Standard output, which must be one JSON value.
    public JsonNode json() {
        return json(out);
    }

    public static JsonNode json(String text) {
        try {
            return JSON.readValue(text, JsonNode.class);
        } catch (JacksonException e) {
            throw new AssertionError("not one JSON value: " + text, e);
        }
    }
}
