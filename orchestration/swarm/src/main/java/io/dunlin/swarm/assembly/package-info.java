/** Assembles a swarm node from its parts, for both the embedded {@link io.dunlin.swarm.SwarmNode} and the daemon. */
@NullMarked
package io.dunlin.swarm.assembly;

import org.jspecify.annotations.NullMarked;
