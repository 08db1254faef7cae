/// `epmesh demo`: a mesh on this machine's loopback addresses, and a tour of it.
@NullMarked
package io.epmesh.cli.demo;

import org.jspecify.annotations.NullMarked;
