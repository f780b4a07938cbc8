/**
 * The event loops for the node's kernel sockets. These sockets carry published-port traffic and workload egress traffic.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.host;

import org.jspecify.annotations.NullMarked;
