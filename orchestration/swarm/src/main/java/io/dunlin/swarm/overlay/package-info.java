/** Supplies an overlay node with the networks, addresses, services and gossip keys of its swarm. */
@NullMarked
package io.dunlin.swarm.overlay;

import org.jspecify.annotations.NullMarked;
