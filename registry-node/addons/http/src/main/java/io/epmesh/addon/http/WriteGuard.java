package io.epmesh.addon.http;

import io.epmesh.api.config.Operator;
import io.epmesh.api.json.MeshJson;
import io.epmesh.base.system.ClientUser;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.core.JsonGenerator;

/// Decides which requests may write. The required header `X-Epmesh` forces a page of another origin
/// into a CORS preflight, which is rejected. A client that is not the [Operator] may only read.
record WriteGuard(Operator operator) {
    private static final String HEADER = "X-Epmesh";
    private static final String BEARER = "Bearer ";

    private static final String NOT_AUTHORIZED =
            "not authorized (expected: the header Authorization: Bearer with the token from the"
                    + " peer's operator-file)";

    /// Whether a client may write, provided that it presents the token if there is one.
    boolean couldAdmit(Supplier<ClientUser> user) {
        return operator.refusal(operator.token(), user).isEmpty();
    }

    /// Returns the answer to a write that violates a rule.
    Optional<Reply> rejection(HttpHeaders headers, Supplier<ClientUser> user) {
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
        return operator.refusal(token, user)
                .map(refusal ->
                        operator.hasToken()
                                ? Reply.of(HttpResponseStatus.FORBIDDEN, WriteGuard::needsToken)
                                : Reply.error(HttpResponseStatus.FORBIDDEN, refusal));
    }

    private static void needsToken(OutputStream out) {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeStringProperty("error", NOT_AUTHORIZED);
            json.writeBooleanProperty("needsToken", true);
            json.writeEndObject();
        }
    }
}
