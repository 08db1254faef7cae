package io.epmesh.core.session;

import io.epmesh.api.session.Rights;
import java.util.Optional;

/// The rights of one session.
///
/// @param refusal the answer to a request that needs more
record Grant(Rights rights, String refusal) {
    static final Grant OPERATOR = new Grant(Rights.OPERATOR, "");

    static final Grant READER =
            new Grant(
                    Rights.READER,
                    "not allowed from another host. Run the command on the peer's host.");

    /// {@return why the session may not send a request; empty if it may}
    Optional<String> denial(Rights needed) {
        return rights.compareTo(needed) >= 0 ? Optional.empty() : Optional.of(refusal);
    }
}
