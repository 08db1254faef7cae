/// Peers in Testcontainers, and partitions between Erlang nodes from a Java test.
@NullMarked
package io.epmesh.testkit;

import org.jspecify.annotations.NullMarked;
