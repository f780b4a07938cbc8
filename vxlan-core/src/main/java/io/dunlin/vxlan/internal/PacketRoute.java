package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import org.jspecify.annotations.Nullable;

/** Looks up the routes for the source and destination of a validated IP packet. */
public final class PacketRoute {
    private PacketRoute() {}

    /** Returns the route to the packet's source address, or null if the address is unassigned. */
    public static @Nullable Route ofSource(PacketBatch batch, int index, int vni, ForwardingTable table) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        return IpHeader.version(memory, ip) == 4
                ? table.route(vni, 0, mapped(Ipv4Header.source(memory, ip)))
                : table.route(vni, Ipv6Header.sourceHigh(memory, ip), Ipv6Header.sourceLow(memory, ip));
    }

    /** Returns the route to the packet's destination address, or null if the address is unassigned. */
    public static @Nullable Route ofDestination(PacketBatch batch, int index, int vni, ForwardingTable table) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        return IpHeader.version(memory, ip) == 4
                ? table.route(vni, 0, mapped(Ipv4Header.destination(memory, ip)))
                : table.route(vni, Ipv6Header.destinationHigh(memory, ip), Ipv6Header.destinationLow(memory, ip));
    }

    /**
     * Returns the default route, which handles all addresses outside the network, or null if there is none. The
     * forwarding table stores it under the unspecified address.
     */
    public static @Nullable Route defaultRoute(PacketBatch batch, int index, int vni, ForwardingTable table) {
        boolean isIpv4 = IpHeader.version(batch.memory(), batch.start(index)) == 4;
        return table.route(vni, 0, isIpv4 ? IpAddress.IPV4_PREFIX : 0);
    }

    public static long destinationLow(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        return IpHeader.version(memory, ip) == 4
                ? mapped(Ipv4Header.destination(memory, ip))
                : Ipv6Header.destinationLow(memory, ip);
    }

    public static long sourceLow(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        return IpHeader.version(memory, ip) == 4
                ? mapped(Ipv4Header.source(memory, ip))
                : Ipv6Header.sourceLow(memory, ip);
    }

    private static long mapped(int ipv4) {
        return IpAddress.IPV4_PREFIX | Integer.toUnsignedLong(ipv4);
    }
}
