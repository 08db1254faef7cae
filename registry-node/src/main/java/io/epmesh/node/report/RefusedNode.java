package io.epmesh.node.report;

/// A node with the Erlang client that a peer has just refused. It runs on, outside the mesh.
///
/// @param node the name that it gave
/// @param address where it connected from
/// @param isTaken whether another node has its name; otherwise its address may not register
public record RefusedNode(String node, String address, boolean isTaken) {}
