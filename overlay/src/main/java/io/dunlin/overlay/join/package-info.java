/** Finds a cluster or a swarm, starts a node in it, and decides which failures are worth another attempt. */
@NullMarked
package io.dunlin.overlay.join;

import org.jspecify.annotations.NullMarked;
