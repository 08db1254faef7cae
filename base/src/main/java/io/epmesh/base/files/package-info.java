/// Reads text files that users edit, replaces files atomically, and describes file errors.
@NullMarked
package io.epmesh.base.files;

import org.jspecify.annotations.NullMarked;
