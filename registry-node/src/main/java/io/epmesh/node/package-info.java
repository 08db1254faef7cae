/// The epmesh daemon (a peer), which connects the replicated registry to the EPMD server.
/// Components are wired without a dependency injection framework.
@NullMarked
package io.epmesh.node;

import org.jspecify.annotations.NullMarked;
