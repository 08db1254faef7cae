package io.epmesh.addon.http;

import io.epmesh.api.config.Operator;
import io.epmesh.api.json.MeshJson;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/// Decides which requests may write. The required header `X-Epmesh` forces a page of another origin
/// into a CORS preflight, which is rejected. A client that is not the [Operator] may only read.
record WriteGuard(Operator operator) {
    private static final String HEADER = "X-Epmesh";
    private static final String BEARER = "Bearer ";

    /// Returns the answer to a write that violates a rule.
    Optional<Reply> rejection(HttpHeaders headers) {
        if (!headers.getAll(HEADER).equals(List.of("1"))) {
            return Optional.of(
                    Reply.error(
                            HttpResponseStatus.FORBIDDEN,
                            "a request other than GET needs the header X-Epmesh: 1"));
        }
        List<String> credentials = headers.getAll(HttpHeaderNames.AUTHORIZATION);
        String token =
                credentials.size() == 1 && credentials.getFirst().startsWith(BEARER)
                        ? credentials.getFirst().substring(BEARER.length())
                        : "";
        return operator.admits(token)
                ? Optional.empty()
                : Optional.of(Reply.of(HttpResponseStatus.FORBIDDEN, this::needsToken));
    }

    private void needsToken(OutputStream out) {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeStringProperty(
                    "error",
                    operator.save()
                            .orElse(
                                    "not authorized (expected: the header Authorization: Bearer with the token in %s)"
                                            .formatted(operator.file())));
            json.writeStringProperty("tokenFile", operator.file().toString());
            json.writeBooleanProperty("needsToken", true);
            json.writeEndObject();
        }
    }
}
