/// Files: text as people save it, and atomic writes.
@NullMarked
package io.epmesh.base.files;

import org.jspecify.annotations.NullMarked;
