/// The JSON that commands and the HTTP interface have in common.
@NullMarked
package io.epmesh.node.json;

import org.jspecify.annotations.NullMarked;
