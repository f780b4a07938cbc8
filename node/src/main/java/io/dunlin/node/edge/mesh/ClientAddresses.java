package io.dunlin.node.edge.mesh;

import java.net.InetSocketAddress;

/**
 * The source and destination addresses of a client's connection to a published port. The destination is the address of
 * the published port, or of a load balancer in front of it.
 */
record ClientAddresses(InetSocketAddress client, InetSocketAddress destination) {}
