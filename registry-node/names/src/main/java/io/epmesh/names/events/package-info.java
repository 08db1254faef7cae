/// The events that a peer logs, and its history of them.
@NullMarked
package io.epmesh.names.events;

import org.jspecify.annotations.NullMarked;
