/**
 * Tasks of a swarm: {@link io.dunlin.swarm.tasks.TaskAgent} runs those of this node, and {@link io.dunlin.swarm.tasks.Orchestrator} plans those of all nodes while this one's manager leads.
 */
@NullMarked
package io.dunlin.swarm.tasks;

import org.jspecify.annotations.NullMarked;
