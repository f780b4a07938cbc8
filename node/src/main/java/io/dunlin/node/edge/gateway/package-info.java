/**
 * Egress from workloads to hosts outside the overlay. TCP and UDP flows are terminated in the node's user-space stack,
 * and proxied through host sockets.
 */
@NullMarked
package io.dunlin.node.edge.gateway;

import org.jspecify.annotations.NullMarked;
