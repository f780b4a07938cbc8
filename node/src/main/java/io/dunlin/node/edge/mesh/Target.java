package io.dunlin.node.edge.mesh;

import io.dunlin.vxlan.wire.IpAddress;

/** A destination of a published port: a service's virtual IP and port, or a backend's address and port. */
public record Target(IpAddress address, int port) {}
