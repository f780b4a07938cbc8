/**
 * Egress from workloads to hosts outside the overlay. TCP and UDP flows are terminated in the node's user-space stack,
 * and proxied through host sockets.
 *
 * <p>This package is internal; the public API is {@code io.dunlin.node}. The types here are public only for use by the
 * node's other packages, and may change in any release.
 */
@NullMarked
package io.dunlin.node.gateway;

import org.jspecify.annotations.NullMarked;
