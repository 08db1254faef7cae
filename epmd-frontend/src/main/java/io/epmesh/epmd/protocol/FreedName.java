package io.epmesh.epmd.protocol;

/// A name that is no longer registered.
///
/// @param id the id of the name's last registration
/// @param port the port of that registration
/// @param counter the 32-bit counter from which the last creation was derived; the next
///   registration of the name increments it
public record FreedName(NodeName name, long id, int port, long counter) {}
