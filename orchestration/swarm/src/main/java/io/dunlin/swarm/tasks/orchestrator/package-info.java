/**
 * Schedules the tasks of all nodes while this node is the Raft leader.
 * {@link io.dunlin.swarm.tasks.orchestrator.Orchestrator} lists the steps from a new service to a running task.
 */
@NullMarked
package io.dunlin.swarm.tasks.orchestrator;

import org.jspecify.annotations.NullMarked;
