/**
 * The interfaces through which a swarm node uses its managers, and the filter that checks gossip against their
 * allocations. Nodes without managers do not use this package.
 */
@NullMarked
package io.dunlin.node.managers;

import org.jspecify.annotations.NullMarked;
