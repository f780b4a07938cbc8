package io.dunlin.node.state.addresses;

import static io.dunlin.node.state.addresses.IpamAddresses.address;
import static io.dunlin.node.state.addresses.IpamAddresses.ip;
import static io.dunlin.node.state.addresses.IpamAddresses.subnet;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.Command.ClaimAddress;
import io.dunlin.ipam.Command.ReleaseAddress;
import io.dunlin.ipam.Command.RequestAddress;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Requester;
import io.dunlin.ipam.Result;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.function.Predicate;

/**
 * Allocates the next unused address in a subnet. The IPAM pools alone are not sufficient for two reasons. They are
 * unaware of addresses that are in use without a local allocation, and they give a requester the same address that it
 * released earlier.
 *
 * @param isUsedElsewhere tests whether an address that is free in the pools is actually in use
 */
record NextAddress(IpamState pools, Predicate<IpAddress> isUsedElsewhere) {
    /**
     * The maximum number of addresses to try, in ascending order, if the address offered by the IPAM pools is already
     * in use.
     */
    private static final int MAX_CANDIDATES = 4096;

    Result<Address> allocate(Requester requester, Cidr subnet, long now) {
        Result<Address> offered = pools.apply(new RequestAddress(requester, subnet(subnet), now));
        if (!(offered instanceof Granted<Address>(Address first)) || !isUsedElsewhere.test(ip(first))) {
            return offered;
        }
        var _ = pools.apply(new ReleaseAddress(requester, subnet(subnet), first, now));
        for (int i = 1; i <= MAX_CANDIDATES && subnet.contains(subnet.address(i)); i++) {
            IpAddress next = subnet.address(i);
            if (!isUsedElsewhere.test(next)
                    && pools.apply(new ClaimAddress(requester, subnet(subnet), address(next), now))
                            instanceof Granted<Address> granted) {
                return granted;
            }
        }
        return new Refused<>(new Refusal.Exhausted(subnet.toString(), MAX_CANDIDATES, MAX_CANDIDATES));
    }
}
