/**
 * Decides which nodes can run a task, and which of them is the best.
 */
@NullMarked
package io.dunlin.swarm.scheduler.placement;

import org.jspecify.annotations.NullMarked;
