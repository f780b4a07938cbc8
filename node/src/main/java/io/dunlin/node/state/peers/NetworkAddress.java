package io.dunlin.node.state.peers;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;

/** An IP address within its network. */
public record NetworkAddress(Vni vni, IpAddress address) {}
