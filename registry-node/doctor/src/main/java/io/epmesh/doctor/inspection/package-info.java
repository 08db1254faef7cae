/// Collects facts about the host, its network and its peer. The checks of `doctor` evaluate them.
@NullMarked
package io.epmesh.doctor.inspection;

import org.jspecify.annotations.NullMarked;
