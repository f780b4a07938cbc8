/**
 * Gossip between members that cannot dial each other. {@link io.dunlin.links.routing.Routing} and its options are what
 * a node uses. {@link io.dunlin.links.routing.Router} describes the flow and assembles the parts. Time, randomness and
 * I/O are injected, so the package also runs in a simulation.
 */
@NullMarked
package io.dunlin.links.routing;

import org.jspecify.annotations.NullMarked;
