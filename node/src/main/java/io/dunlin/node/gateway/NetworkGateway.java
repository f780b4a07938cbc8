package io.dunlin.node.gateway;

import io.dunlin.node.host.HostSockets;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.TcpRequest;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.vxlan.AddressMap;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.Fragmenter;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The egress gateway of one network: a transparent proxy for all hosts outside the overlay. It responds on behalf of a
 * host only after it has reached that host through {@link HostSockets}.
 * <pre>
 * workload ── device ── OutboundPath ── GatewayDevice ─┬─ SocketHost ── TcpRelay ──┬── the host's sockets ── outside
 *                                                      └─ UdpFlow, Pings ──────────┘
 * </pre>
 */
public final class NetworkGateway {
    private static final int SCOPE = 0;

    private final Reach reach;
    private final HostSockets sockets;
    private final BufferBudget budget;
    private final Pings pings;
    private final MemoryDevice queue;
    private final Fragmenter fragmenter;
    private final SocketHost host;
    private final GatewayDevice device;

    /**
     * The endpoints that may use the gateway, by address, all in one scope. An immutable snapshot that is replaced on
     * each change.
     */
    private volatile AddressMap<Guest> guests = AddressMap.empty();

    NetworkGateway(
            String network,
            int mtu,
            Reach reach,
            HostSockets sockets,
            BufferBudget budget,
            Pings pings,
            LongSupplier nanoClock,
            RandomGenerator random) {
        this.reach = reach;
        this.sockets = sockets;
        this.budget = budget;
        this.pings = pings;
        this.queue = new MemoryDevice("gateway of " + network, mtu);
        this.fragmenter = new Fragmenter(mtu, random.nextInt());
        this.host = new SocketHost("gateway-" + network, queue, List.of(), _ -> List.of(), nanoClock, random, budget);
        this.device = new GatewayDevice(queue, this, reach);
        var _ = host.withTcp(tcp -> {
            tcp.standIn(this::take);
            return true;
        });
    }

    /** Returns the device that receives egress packets and produces their replies. Closing it stops the gateway. */
    public PacketDevice device() {
        return device;
    }

    /** Allows an endpoint to use the gateway. The caller must hold the node's lock. */
    public void admit(List<IpAddress> addresses) {
        var guest = new Guest();
        AddressMap.Edit<Guest> edit = guests.edit();
        addresses.forEach(address -> edit.put(SCOPE, address.high(), address.low(), guest));
        guests = edit.commit();
    }

    /** Removes an endpoint and closes its connections and flows. The caller must hold the node's lock. */
    public void dismiss(List<IpAddress> addresses) {
        AddressMap.Edit<Guest> edit = guests.edit();
        for (IpAddress address : addresses) {
            Guest guest = edit.get(SCOPE, address.high(), address.low());
            if (guest != null) {
                edit.remove(SCOPE, address.high(), address.low());
                sockets.execute(guest::leave);
            }
        }
        guests = edit.commit();
    }

    /** Returns the endpoint with the given address, or null if it may not use the gateway. */
    @Nullable
    Guest guest(long high, long low) {
        return guests.get(SCOPE, high, low);
    }

    /** Handles a workload's connection request, on a worker thread. */
    private void take(TcpRequest request) {
        IpAddress client = request.client();
        IpAddress target = request.target();
        Guest guest = guest(client.high(), client.low());
        if (guest == null || !reach.allows(target.high(), target.low(), request.targetPort()) || !guest.takePlace()) {
            request.refuse();
        } else if (!budget.tryReserve(TcpRelay.DIALING_MEMORY)) {
            guest.givePlaceBack();
            request.refuse();
        } else {
            sockets.execute(new TcpRelay(sockets, host, budget, guest, request, this::answer)::dial);
        }
    }

    /** Queues a workload's datagram. Returns false if the queue is full. */
    boolean send(Guest guest, Flow flow, byte[] data) {
        return sockets.execute(data.length, () -> UdpFlow.send(sockets, budget, guest, flow, data, this::answer));
    }

    /** Queues a workload's echo request, which starts with its ICMP header. Returns false if the queue is full. */
    boolean ping(Guest guest, IpAddress workload, IpAddress host, byte[] request) {
        return sockets.execute(request.length, () -> pings.ask(guest, workload, host, request, this::answer));
    }

    /**
     * Sends a packet to a workload, fragmenting it if it exceeds the network's MTU. The packet is dropped if the queue
     * is full.
     */
    void answer(IpPacket packet) {
        if (!host.isClosed()) {
            fragmenter.cut(packet, queue::write);
        }
    }
}
