package io.epmesh.daemon;

import io.epmesh.api.config.Operator;
import io.epmesh.base.files.FileErrors;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;

/// Decides who may write at a peer without `operator-file`.
final class DefaultOperator {
    private static final System.Logger LOG = System.getLogger(DefaultOperator.class.getName());

    private DefaultOperator() {}

    /// Admits root and the peer's user: by a client's user if the system reveals it, and otherwise
    /// by a token in the data directory, which only they can read.
    static Operator of(boolean knowsUsers, Path dataDir) {
        if (knowsUsers) {
            return Operator.BY_USER;
        }
        Path file = dataDir.resolve("operator");
        try {
            Operator operator = Operator.create(file);
            LOG.log(
                    Level.INFO,
                    "this system does not reveal the user of a client, so changes need the token"
                            + " in {0}: name that file in EPMESH_OPERATOR_FILE",
                    file);
            return operator;
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot write a token to {0} ({1}), so this peer refuses changes: set"
                            + " operator-file, or repair data-dir and restart",
                    file,
                    FileErrors.reason(e));
            return Operator.BY_USER;
        }
    }
}
