package io.epmesh.epmd.protocol;

/// A name that is no longer registered.
///
/// @param id of its last registration
/// @param port of its last registration
/// @param counter 32 bits, from which its last creation was made; the next one is higher
public record FreedName(NodeName name, long id, int port, long counter) {}
