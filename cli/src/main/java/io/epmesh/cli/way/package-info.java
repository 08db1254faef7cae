/// The way of an ordinary node to another one, for all commands that speak of it.
@NullMarked
package io.epmesh.cli.way;

import org.jspecify.annotations.NullMarked;
