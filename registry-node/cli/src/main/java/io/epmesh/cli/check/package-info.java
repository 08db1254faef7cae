/// The check of a configuration for `config check` and `doctor`. It has the peer's own code
/// rehearse a start, with the user, the sandbox and the environment that the peer would have.
@NullMarked
package io.epmesh.cli.check;

import org.jspecify.annotations.NullMarked;
