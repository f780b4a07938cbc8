/**
 * Runs the tasks of a swarm. {@link io.dunlin.swarm.tasks.Orchestrator} schedules the tasks of all nodes while this
 * node is the Raft leader, and {@link io.dunlin.swarm.tasks.TaskAgent} runs the tasks that are assigned to this node.
 */
@NullMarked
package io.dunlin.swarm.tasks;

import org.jspecify.annotations.NullMarked;
