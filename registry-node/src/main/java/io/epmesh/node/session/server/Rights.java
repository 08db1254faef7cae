package io.epmesh.node.session.server;

import io.epmesh.node.config.Operator;
import io.epmesh.node.session.protocol.Request;
import java.util.Optional;

/// What a session may do.
enum Rights {
    /// A client on another host. It may read, and register if `register-allow` permits it.
    READER,
    /// A client on this host without the operator's token. It may also see the configuration.
    LOCAL,
    /// A client on this host with the operator's token. It may also write.
    OPERATOR;

    /// Why a request is not allowed; empty if it is.
    Optional<String> denial(Request request) {
        if (this == READER && request.isLocalOnly()) {
            return Optional.of(
                    "not allowed from another host. Run the command on the peer's host.");
        }
        if (this == LOCAL && request.isWrite()) {
            return Optional.of(
                    "not allowed without the operator's token. Name the peer's operator-file with"
                            + " --operator-file or EPMESH_OPERATOR_FILE. "
                            + Operator.SERVICE_ADVICE);
        }
        return Optional.empty();
    }
}
