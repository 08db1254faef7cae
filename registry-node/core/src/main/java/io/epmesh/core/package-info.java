/// The registry of one peer. [io.epmesh.core.Core] connects its parts.
@NullMarked
package io.epmesh.core;

import org.jspecify.annotations.NullMarked;
