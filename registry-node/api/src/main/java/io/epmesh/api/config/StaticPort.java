package io.epmesh.api.config;

import io.epmesh.names.Glob;

/// Gives the distribution port of unregistered nodes that match a pattern.
///
/// @param port 1..65535
public record StaticPort(Glob nodes, int port) {}
