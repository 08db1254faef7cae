package io.epmesh.core.local;

import io.epmesh.names.FullName;
import java.util.Optional;

/// A registered node of this host. Immutable.
///
/// @param assumed whether its host part is only assumed
/// @param address set only if the node is bound to one address or has registered from another host
/// @param port distribution port, 0..65535
public record LocalNode(FullName node, boolean assumed, Optional<String> address, int port) {}
