/// Addresses as text, and the effects of a faulty network on a connection.
@NullMarked
package io.epmesh.base.network;

import org.jspecify.annotations.NullMarked;
