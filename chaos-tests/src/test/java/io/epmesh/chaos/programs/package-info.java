/// Starts the other programs that tests need on a host: brokers, databases, DNS and SSH.
@NullMarked
package io.epmesh.chaos.programs;

import org.jspecify.annotations.NullMarked;
