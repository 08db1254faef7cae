/// Who may do what, and TLS between nodes.
@NullMarked
package io.epmesh.chaos.scenarios.security;

import org.jspecify.annotations.NullMarked;
