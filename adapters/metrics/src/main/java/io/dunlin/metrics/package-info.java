/** Exports a node's metrics to monitoring systems. The node metrics are defined in {@code NodeMeters}. */
@NullMarked
package io.dunlin.metrics;

import org.jspecify.annotations.NullMarked;
