/// Tests of one situation each, with fixed steps on a few hosts.
@NullMarked
package io.epmesh.chaos.scenarios;

import org.jspecify.annotations.NullMarked;
