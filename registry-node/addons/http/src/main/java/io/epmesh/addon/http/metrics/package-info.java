/// The peer's metrics, in the text format of Prometheus.
@NullMarked
package io.epmesh.addon.http.metrics;

import org.jspecify.annotations.NullMarked;
