package io.epmesh.api.session;

import io.epmesh.api.config.Operator;
import java.util.Optional;

/// What a session may do. Each constant includes the rights of those before it.
public enum Rights {
    /// A client on another host. It may read, and register if `register-allow` permits it.
    READER,
    /// A client on this host without the operator's token. It may also see the configuration.
    LOCAL,
    /// A client on this host with the operator's token. It may also write.
    OPERATOR;

    /// {@return why a session with these rights may not send a request; empty if it may}
    public Optional<String> denial(Rights needed) {
        if (compareTo(needed) >= 0) {
            return Optional.empty();
        }
        return Optional.of(
                this == READER
                        ? "not allowed from another host. Run the command on the peer's host."
                        : "not allowed without the operator's token. Name the peer's"
                                + " operator-file with --operator-file or EPMESH_OPERATOR_FILE. "
                                + Operator.SERVICE_ADVICE);
    }
}
