package io.epmesh.api.config;

import java.nio.file.Path;

/// The text of a configuration file that is not installed yet. A check uses it in place of the
/// peer's file, also if the peer's user cannot read the draft.
///
/// @param file where the text was read, for messages
public record Draft(Path file, String text) {
    public static Draft read(Path file) throws ConfigurationException {
        return new Draft(file, ConfigurationFile.text(file));
    }
}
