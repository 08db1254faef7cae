/// Reads text files that people edit: the key file, and those of other modules.
@NullMarked
package io.epmesh.base.files;

import org.jspecify.annotations.NullMarked;
