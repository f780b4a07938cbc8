package io.dunlin.node.mesh;

import java.net.InetSocketAddress;

/**
 * The addresses of a client's connection to a published port: the client's own, and the one it connected to, which
 * belongs to the port or to a load balancer in front of it.
 */
record ClientAddresses(InetSocketAddress client, InetSocketAddress destination) {}
