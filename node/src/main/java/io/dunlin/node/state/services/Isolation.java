package io.dunlin.node.state.services;

import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.Vni;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Filters the packets of isolated endpoints. Within the subnets of its network, such an endpoint may exchange packets
 * only with the gateway address and with the ingress endpoints of the routing mesh. Addresses outside the subnets are
 * not filtered: they belong to external clients, or are reached through the egress gateway.
 *
 * <p>The node of an isolated endpoint filters both directions, so other nodes need not know of the isolation. The
 * filter can trust source addresses, because both paths have already rejected forged ones.
 *
 * <p>Modified under the node's lock, and read by all workers without allocating. A worker that sees an endpoint's route
 * also sees its isolation, provided that the isolation was added before the route was published.
 */
public final class Isolation {
    /** The networks that have had an isolated endpoint. Packets in other networks bypass the filter. */
    private volatile int[] vnis = {};

    /** The subnets of each isolated address's network. */
    private volatile AddressMap<Cidr[]> isolated = AddressMap.empty();

    /** The announcements of each ingress endpoint's address, on this node and on others. */
    private volatile AddressMap<Set<String>> ingresses = AddressMap.empty();

    /** Isolates the addresses of a local endpoint. */
    public void add(Vni vni, List<IpAddress> addresses, List<Cidr> subnets) {
        AddressMap.Edit<Cidr[]> edit = isolated.edit();
        addresses.forEach(
                address -> edit.put(vni.value(), address.high(), address.low(), subnets.toArray(Cidr[]::new)));
        isolated = edit.commit();
        if (!covers(vni.value())) {
            int[] more = Arrays.copyOf(vnis, vnis.length + 1);
            more[more.length - 1] = vni.value();
            vnis = more;
        }
    }

    /** Removes the addresses of an endpoint whose device the workers have released. */
    public void remove(Vni vni, List<IpAddress> addresses) {
        AddressMap.Edit<Cidr[]> edit = isolated.edit();
        addresses.forEach(address -> edit.remove(vni.value(), address.high(), address.low()));
        isolated = edit.commit();
    }

    /** Adds or removes an announcement of an ingress endpoint, which has a unique name. Idempotent. */
    public void setIngress(Vni vni, List<IpAddress> addresses, String announcement, boolean isPresent) {
        AddressMap.Edit<Set<String>> edit = ingresses.edit();
        for (IpAddress address : addresses) {
            Set<String> before = edit.get(vni.value(), address.high(), address.low());
            var after = new HashSet<>(before == null ? Set.of() : before);
            var _ = isPresent ? after.add(announcement) : after.remove(announcement);
            if (after.isEmpty()) {
                edit.remove(vni.value(), address.high(), address.low());
            } else {
                edit.put(vni.value(), address.high(), address.low(), after);
            }
        }
        ingresses = edit.commit();
    }

    /** Takes over the ingress endpoints of a copy. */
    void adoptIngresses(Isolation copy) {
        ingresses = copy.ingresses;
    }

    /** Returns whether the network's packets must be filtered. */
    public boolean covers(int vni) {
        for (int each : vnis) {
            if (each == vni) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the address belongs to an isolated endpoint on this node. */
    public boolean contains(int vni, long high, long low) {
        return isolated.get(vni, high, low) != null;
    }

    /** Returns whether a packet's source is isolated from its destination. Call this before load balancing. */
    public boolean blocksSource(PacketBatch batch, int index, int vni, ForwardingTable table) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        Cidr[] subnets = isolated.get(vni, IpHeader.sourceHigh(memory, ip), IpHeader.sourceLow(memory, ip));
        long high = IpHeader.destinationHigh(memory, ip);
        long low = IpHeader.destinationLow(memory, ip);
        return isOffLimits(subnets, vni, high, low) && !(table.route(vni, high, low) instanceof Route.Gateway);
    }

    /** Returns whether a packet's destination is isolated from its source. Call this after load balancing. */
    public boolean blocksDestination(PacketBatch batch, int index, int vni) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        Cidr[] subnets = isolated.get(vni, IpHeader.destinationHigh(memory, ip), IpHeader.destinationLow(memory, ip));
        return isOffLimits(subnets, vni, IpHeader.sourceHigh(memory, ip), IpHeader.sourceLow(memory, ip));
    }

    /** Returns whether the address is in one of the subnets, if there are any, and is not an ingress endpoint's. */
    private boolean isOffLimits(Cidr @Nullable [] subnets, int vni, long high, long low) {
        if (subnets != null) {
            for (Cidr subnet : subnets) {
                if (subnet.contains(high, low)) {
                    return ingresses.get(vni, high, low) == null;
                }
            }
        }
        return false;
    }
}
