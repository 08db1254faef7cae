/// Where a command prints, and how it waits.
@NullMarked
package io.epmesh.cli.terminal;

import org.jspecify.annotations.NullMarked;
