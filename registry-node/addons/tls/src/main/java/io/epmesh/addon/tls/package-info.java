/// Certificates for the distribution over TLS: issues them, keeps their files, and gives Erlang the
/// flags to use them.
@NullMarked
package io.epmesh.addon.tls;

import org.jspecify.annotations.NullMarked;
