/**
 * The scheduler, which decides which tasks to start and to stop. It is a pure function: the same cluster state and
 * observations yield the same plan. {@link io.dunlin.swarm.scheduler.plan.TaskPlanner} lists its stages.
 */
@NullMarked
package io.dunlin.swarm.scheduler.plan;

import org.jspecify.annotations.NullMarked;
