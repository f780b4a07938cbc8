/**
 * What {@code overlay-node run} has to do with a swarm: {@link io.dunlin.daemon.swarm.SwarmHost} begins, joins and leaves one, and {@link
 * io.dunlin.daemon.swarm.SwarmMode} runs the node in it.
 */
@NullMarked
package io.dunlin.daemon.swarm;

import org.jspecify.annotations.NullMarked;
