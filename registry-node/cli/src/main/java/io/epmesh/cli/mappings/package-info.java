/// The commands that map names to addresses, and the files that they import.
@NullMarked
package io.epmesh.cli.mappings;

import org.jspecify.annotations.NullMarked;
