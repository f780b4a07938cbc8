package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;

/** The four-tuple that identifies a connection. */
record FourTuple(IpAddress local, int localPort, IpAddress remote, int remotePort) {}
