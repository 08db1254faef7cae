/// Support for the files that the peer writes: reports of failed writes, and the directory for
/// temporary TLS files.
@NullMarked
package io.epmesh.api.disk;

import org.jspecify.annotations.NullMarked;
