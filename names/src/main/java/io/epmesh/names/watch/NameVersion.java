package io.epmesh.names.watch;

/// A version of the names that one peer knows. Versions of different runs cannot be compared.
///
/// @param run random, new at each start of the peer
/// @param number rises with each change, from 0
public record NameVersion(long run, long number) {}
