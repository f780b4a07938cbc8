/**
 * Swarm support in the daemon. {@link io.dunlin.daemon.swarm.SwarmHost} initializes, joins and leaves a swarm, and
 * {@link io.dunlin.daemon.swarm.SwarmMode} runs the node in it.
 */
@NullMarked
package io.dunlin.daemon.swarm;

import org.jspecify.annotations.NullMarked;
