/**
 * The event loops for the node's kernel sockets. These sockets carry published-port traffic and workload egress
 * traffic.
 */
@NullMarked
package io.dunlin.node.edge.host;

import org.jspecify.annotations.NullMarked;
