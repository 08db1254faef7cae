/// The registry of one peer. [io.epmesh.node.core.Core] connects its parts.
@NullMarked
package io.epmesh.node.core;

import org.jspecify.annotations.NullMarked;
