package io.epmesh.api.report;

/// A node that uses the epmesh Erlang client, and whose registration a peer recently refused. The
/// node keeps running, outside the mesh.
///
/// @param node the name that the node tried to register
/// @param address where the node connected from
/// @param isTaken true if another node has that name; false if the address is not allowed to
///   register
public record RefusedNode(String node, String address, boolean isTaken) {}
