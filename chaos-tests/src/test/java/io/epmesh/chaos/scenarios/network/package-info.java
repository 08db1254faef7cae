/// How peers find each other, on unusual and changing networks.
@NullMarked
package io.epmesh.chaos.scenarios.network;

import org.jspecify.annotations.NullMarked;
