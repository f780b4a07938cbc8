/**
 * Swarm support in the daemon. {@link io.dunlin.daemon.swarm.SwarmHost} initializes, joins and leaves a swarm, and
 * {@link io.dunlin.daemon.swarm.SwarmMode} runs the node as a swarm member.
 */
@NullMarked
package io.dunlin.daemon.swarm;

import org.jspecify.annotations.NullMarked;
