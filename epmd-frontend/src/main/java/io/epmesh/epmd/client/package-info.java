/// A blocking client for any epmd.
@NullMarked
package io.epmesh.epmd.client;

import org.jspecify.annotations.NullMarked;
