/**
 * NAT traversal: finds, watches and replaces the path to each peer that cannot be reached directly. The package is a
 * pure protocol core, with no thread, clock or socket of its own. Start with
 * {@link io.dunlin.node.nat.traversal.PathFinder}.
 */
@NullMarked
package io.dunlin.node.nat.traversal;

import org.jspecify.annotations.NullMarked;
