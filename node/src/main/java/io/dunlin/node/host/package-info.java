/**
 * The event loop for the host sockets that carry traffic of published ports and egress traffic of workloads.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.host;

import org.jspecify.annotations.NullMarked;
