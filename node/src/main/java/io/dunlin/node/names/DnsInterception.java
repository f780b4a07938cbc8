package io.dunlin.node.names;

import io.dunlin.lb.dns.NameAnswer;
import io.dunlin.vxlan.AddressMap;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.UdpHeader;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;

/**
 * Tracks the workloads whose DNS queries the node intercepts, regardless of the destination server. These workloads use
 * a container engine's resolver, which queries the host's DNS servers instead of the gateway. Modified under the node's
 * lock, and read by the worker threads.
 */
public final class DnsInterception {
    /**
     * The addresses of the workloads whose DNS queries are intercepted. The map is an immutable snapshot that is
     * replaced on each change.
     */
    private volatile AddressMap<Boolean> workloads = AddressMap.empty();

    void add(Vni network, List<IpAddress> addresses) {
        AddressMap.Edit<Boolean> edit = workloads.edit();
        addresses.forEach(address -> edit.put(network.value(), address.high(), address.low(), true));
        workloads = edit.commit();
    }

    void remove(Vni network, List<IpAddress> addresses) {
        AddressMap.Edit<Boolean> edit = workloads.edit();
        addresses.forEach(address -> edit.remove(network.value(), address.high(), address.low()));
        workloads = edit.commit();
    }

    /** Returns whether a validated packet to an external address is a DNS query to intercept. */
    boolean isQuery(PacketBatch batch, int index, int vni) {
        AddressMap<Boolean> current = workloads;
        int transport = batch.transport(index);
        if (current.size() == 0 || transport == PacketBatch.NO_TRANSPORT) {
            return false;
        }
        int protocol = batch.protocol(index);
        // TCP and UDP headers have the ports at the same offset.
        boolean hasPorts = protocol == IpProtocol.UDP || protocol == IpProtocol.TCP;
        if (!hasPorts || UdpHeader.destinationPort(batch.memory(), transport) != NameAnswer.PORT) {
            return false;
        }
        int ip = batch.start(index);
        return current.get(vni, IpHeader.sourceHigh(batch.memory(), ip), IpHeader.sourceLow(batch.memory(), ip))
                != null;
    }
}
