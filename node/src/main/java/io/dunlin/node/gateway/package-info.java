/**
 * Egress from workloads to hosts outside the overlay. Their TCP and UDP flows are terminated in the node's user-space
 * stack, and proxied through the host's sockets.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.gateway;

import org.jspecify.annotations.NullMarked;
