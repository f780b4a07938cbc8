/**
 * Starts, follows, restarts and stops one task. The entry point is
 * {@link io.dunlin.swarm.tasks.supervisor.TaskSupervisor}.
 */
@NullMarked
package io.dunlin.swarm.tasks.supervisor;

import org.jspecify.annotations.NullMarked;
