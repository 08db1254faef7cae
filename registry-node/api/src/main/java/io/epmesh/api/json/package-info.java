/// The JSON that commands and the HTTP interface have in common.
@NullMarked
package io.epmesh.api.json;

import org.jspecify.annotations.NullMarked;
