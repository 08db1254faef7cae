package io.epmesh.cli.session;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Sources;
import io.epmesh.api.config.Syntax;
import io.epmesh.base.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// Reads the operator's token from `operator-file`, if that is set.
final class TokenFile {
    private TokenFile() {}

    static Optional<Operator> read(Sources sources) throws ConfigurationException {
        Optional<Path> file =
                sources.value(ConfigurationKey.OPERATOR_FILE, Syntax.NONE, Syntax.FILE).stream()
                        .findFirst();
        try {
            return file.isPresent() ? Optional.of(Operator.read(file.get())) : Optional.empty();
        } catch (IOException e) {
            boolean isDenied = file.filter(FileErrors::isUnreadable).isPresent();
            throw new ConfigurationException(
                    e.getMessage() + (isDenied ? ". " + Operator.SERVICE_ADVICE : ""));
        }
    }
}
