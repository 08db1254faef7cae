/// The hosts file and the inetrc, through which nodes resolve the hosts of the mesh.
@NullMarked
package io.epmesh.addon.dns.hosts;

import org.jspecify.annotations.NullMarked;
