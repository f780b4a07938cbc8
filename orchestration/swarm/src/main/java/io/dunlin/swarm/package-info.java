/**
 * Embeds a swarm node in an application. Start with {@link io.dunlin.swarm.SwarmNode}, or with
 * {@link io.dunlin.swarm.MemorySwarm} for tests.
 */
@NullMarked
package io.dunlin.swarm;

import org.jspecify.annotations.NullMarked;
