package io.epmesh.names.watch;

/// A version of one peer's name table. Versions from different incarnations of the peer cannot be
/// compared.
///
/// @param run a random id, chosen each time the peer starts
/// @param number increases with each change, from 0
public record NameVersion(long run, long number) {}
