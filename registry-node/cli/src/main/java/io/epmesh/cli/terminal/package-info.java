/// The output formatting, clock and timeouts of commands.
@NullMarked
package io.epmesh.cli.terminal;

import org.jspecify.annotations.NullMarked;
