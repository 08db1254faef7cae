/// The changes of names, as a subscribed client gets them.
@NullMarked
package io.epmesh.names.watch;

import org.jspecify.annotations.NullMarked;
