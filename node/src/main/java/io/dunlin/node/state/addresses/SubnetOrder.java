package io.dunlin.node.state.addresses;

import io.dunlin.ipam.AddressPool;
import io.dunlin.vxlan.wire.Cidr;
import java.util.List;

/**
 * Where a node looks for the subnets of a new network.
 *
 * @param pools the pools in the order in which they are searched. They may overlap
 * @param avoided the ranges that the host uses. A subnet overlaps them only if no other is free
 */
public record SubnetOrder(List<AddressPool> pools, List<Cidr> avoided) {
    public SubnetOrder {
        pools = List.copyOf(pools);
        avoided = List.copyOf(avoided);
    }
}
