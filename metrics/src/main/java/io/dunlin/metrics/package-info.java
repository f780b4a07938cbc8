/** A node's metrics for monitoring systems. {@code NodeMeters} defines all of them. */
@NullMarked
package io.dunlin.metrics;

import org.jspecify.annotations.NullMarked;
