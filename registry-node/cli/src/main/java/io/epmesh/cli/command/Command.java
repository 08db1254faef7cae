package io.epmesh.cli.command;

import io.epmesh.api.config.ConfigurationException;

/// A command of the program. Each run creates a new instance.
public interface Command {
    /// The options and operands, which are read before [#run()].
    Usage usage();

    /// Runs the command.
    ///
    /// @return exit code of the program
    /// @throws UsageException if the arguments do not fit together
    /// @throws ConfigurationException if a setting is wrong; the program prints its message
    /// @throws Exception on a bug, or if the terminal cannot be written
    int run() throws Exception;
}
