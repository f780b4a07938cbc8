/** The cluster state: what a node knows about the other nodes, and about addresses, services, groups and keys. */
@NullMarked
package io.dunlin.node.state;

import org.jspecify.annotations.NullMarked;
