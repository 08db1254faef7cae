/// Names as a peer knows them: nodes, peers and mappings as immutable values. Everything outside
/// reads and changes them through [io.epmesh.node.mesh.Mesh].
@NullMarked
package io.epmesh.names;

import org.jspecify.annotations.NullMarked;
