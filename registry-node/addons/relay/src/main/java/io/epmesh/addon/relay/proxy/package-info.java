/// A TCP proxy for Erlang distribution. Its connections, called cables, can be cut, slowed and
/// restored (`docs/internals/relay.md`).
@NullMarked
package io.epmesh.addon.relay.proxy;

import org.jspecify.annotations.NullMarked;
