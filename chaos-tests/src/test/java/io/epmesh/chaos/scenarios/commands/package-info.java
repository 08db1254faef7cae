/// What the commands say and do, above all `doctor`.
@NullMarked
package io.epmesh.chaos.scenarios.commands;

import org.jspecify.annotations.NullMarked;
