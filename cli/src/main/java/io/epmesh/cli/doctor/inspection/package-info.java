/// How the checks learn facts about the host, its network and its peer. Nothing here judges.
@NullMarked
package io.epmesh.cli.doctor.inspection;

import org.jspecify.annotations.NullMarked;
