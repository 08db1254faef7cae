/// A command's session with a running peer: which peer, and how its answers are printed.
@NullMarked
package io.epmesh.cli.session;

import org.jspecify.annotations.NullMarked;
