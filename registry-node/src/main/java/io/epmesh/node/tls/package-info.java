/// Certificates for the distribution over TLS: issues them, keeps their files, and gives Erlang the
/// flags to use them.
@NullMarked
package io.epmesh.node.tls;

import org.jspecify.annotations.NullMarked;
