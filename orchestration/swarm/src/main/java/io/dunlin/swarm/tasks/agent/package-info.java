/**
 * Runs the tasks that are assigned to this node. {@link io.dunlin.swarm.tasks.agent.TaskAgent} tells the managers what
 * the node can run, and creates a supervisor for each task.
 */
@NullMarked
package io.dunlin.swarm.tasks.agent;

import org.jspecify.annotations.NullMarked;
