/// Creates X.509 certificates, for which the JDK has no API.
@NullMarked
package io.epmesh.base.certificates;

import org.jspecify.annotations.NullMarked;
