/**
 * NAT traversal: finds, watches and replaces the path to each peer that cannot be reached directly. The package is a
 * pure protocol core, with no thread, clock or socket of its own. Start with {@link io.dunlin.node.traversal.PathFinder}.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.traversal;

import org.jspecify.annotations.NullMarked;
