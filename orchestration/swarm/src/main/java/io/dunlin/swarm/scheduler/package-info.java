/**
 * The scheduler's inputs: the desired state and the progress of a service's tasks, as they are stored in its settings,
 * and the leader's observations.
 */
@NullMarked
package io.dunlin.swarm.scheduler;

import org.jspecify.annotations.NullMarked;
