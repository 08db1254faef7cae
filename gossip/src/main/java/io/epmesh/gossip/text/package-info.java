/// Reads text files that people edit: the key file, and those of other modules.
@NullMarked
package io.epmesh.gossip.text;

import org.jspecify.annotations.NullMarked;
