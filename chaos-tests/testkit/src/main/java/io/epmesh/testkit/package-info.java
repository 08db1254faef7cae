/// Lets Java tests run epmesh peers with Testcontainers, and partition the network between Erlang
/// nodes.
@NullMarked
package io.epmesh.testkit;

import org.jspecify.annotations.NullMarked;
