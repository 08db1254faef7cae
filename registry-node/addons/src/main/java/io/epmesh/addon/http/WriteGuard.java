package io.epmesh.addon.http;

import io.epmesh.api.config.Operator;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Optional;

/// Decides which requests may write. The required header `X-Epmesh` forces a page of another origin
/// into a CORS preflight, which is rejected. A user without the operator's token may only read.
record WriteGuard(Operator operator) {
    private static final String HEADER = "X-Epmesh";
    private static final String BEARER = "Bearer ";

    /// Returns the rule that the headers of a write violate, if any.
    Optional<String> violation(HttpHeaders headers) {
        if (!headers.getAll(HEADER).equals(List.of("1"))) {
            return Optional.of("a request other than GET needs the header X-Epmesh: 1");
        }
        List<String> credentials = headers.getAll(HttpHeaderNames.AUTHORIZATION);
        String token =
                credentials.size() == 1 && credentials.getFirst().startsWith(BEARER)
                        ? credentials.getFirst().substring(BEARER.length())
                        : "";
        return operator.admits(token)
                ? Optional.empty()
                : Optional.of(
                        "not authorized (expected: the header Authorization: Bearer with the token"
                                + " from the peer's operator-file)");
    }
}
