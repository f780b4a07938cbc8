/**
 * Serves {@code /networks}, where the swarm's networks appear beside those of the host's engine, and attaches the
 * engine's containers to swarm networks.
 */
@NullMarked
package io.dunlin.engine.networks;

import org.jspecify.annotations.NullMarked;
