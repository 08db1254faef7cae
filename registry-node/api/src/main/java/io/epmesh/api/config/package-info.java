/// A peer's configuration. Flags take precedence, then the environment, the file and the defaults.
/// Each value records its origin.
@NullMarked
package io.epmesh.api.config;

import org.jspecify.annotations.NullMarked;
