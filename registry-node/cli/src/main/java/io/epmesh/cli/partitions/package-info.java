/// The commands that test partitions.
@NullMarked
package io.epmesh.cli.partitions;

import org.jspecify.annotations.NullMarked;
