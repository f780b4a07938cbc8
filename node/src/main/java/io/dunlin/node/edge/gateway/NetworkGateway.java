package io.dunlin.node.edge.gateway;

import io.dunlin.node.GatewayRules;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.node.edge.mesh.PublishedSenders;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.TcpRequest;
import io.dunlin.tcp.fragments.Reassembly;
import io.dunlin.tcp.sockets.internal.Routes;
import io.dunlin.tcp.sockets.internal.SocketHosts;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.internal.Fragmenter;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The egress gateway of one network. It acts as a transparent proxy for all hosts outside the overlay. It responds to a
 * workload on behalf of an external host only after reaching that host through {@link HostSockets}.
 * <pre>
 * workload ── device ── OutboundPath ── GatewayDevice ─┬─ SocketStack ── TcpRelay ──┬── the host's sockets ── outside
 *                                                      └─ UdpFlow, PingFlow ───────┘
 * </pre>
 */
public final class NetworkGateway {
    private static final int SCOPE = 0;

    private final EgressPolicy policy;
    private final HostSockets sockets;
    private final TaskLane lane;
    private final BufferBudget budget;
    private final GatewayLimits limits;
    private final Dialer dialer;
    private final PublishedSenders published;
    private final Function<IpAddress, @Nullable PacketDevice> devices;
    private final WorkloadOutput toWorkload;
    private final SocketStack host;
    private final GatewayDevice device;

    /**
     * The endpoints that may use the gateway, keyed by IP address. The map is an immutable snapshot that is replaced on
     * each change.
     */
    private volatile AddressMap<GatewayClient> clients = AddressMap.empty();

    NetworkGateway(
            int mtu,
            EgressPolicy policy,
            HostSockets sockets,
            GatewayLimits limits,
            Dialer dialer,
            PublishedSenders published,
            Function<IpAddress, @Nullable PacketDevice> devices,
            Reassembly fragments,
            LongSupplier nanoClock,
            RandomGenerator random) {
        String network = limits.shares.network();
        this.policy = policy;
        this.sockets = sockets;
        this.lane = sockets.laneOf(limits.shares);
        this.budget = limits.shares.buffers();
        this.limits = limits;
        this.dialer = dialer;
        this.published = published;
        this.devices = devices;
        var queue = new MemoryDevice("gateway of " + network, mtu);
        var fragmenter = new Fragmenter(mtu, random.nextInt());
        this.host = new SocketHosts(nanoClock, random, budget, sockets.errors().supervisor())
                .open("gateway-" + network, queue, List.of(), _ -> List.of(), new Routes() {});
        this.toWorkload = new WorkloadOutput(queue, fragmenter, host::isClosed);
        this.device = new GatewayDevice(queue, this, sockets, toWorkload, policy, fragments, nanoClock);
        var _ = host.withTcp(tcp -> {
            tcp.standIn(this::onConnectionRequest);
            return true;
        });
    }

    /**
     * Returns the gateway's packet device, which accepts egress packets and returns the replies. Closing the device
     * stops the gateway.
     */
    public PacketDevice device() {
        return device;
    }

    /**
     * Allows an endpoint to use the gateway. The caller must hold the node's lock.
     *
     * @param reachesHost whether the host's firewall decides which of the host's own ports the endpoint reaches
     * @param rules the rules that narrow the node's
     */
    public void admit(List<IpAddress> addresses, NextHops nextHops, boolean reachesHost, List<GatewayRules> rules) {
        var gatewayClient = new GatewayClient(limits, addresses.getFirst(), nextHops, reachesHost, rules);
        AddressMap.Edit<GatewayClient> edit = clients.edit();
        addresses.forEach(address -> edit.put(SCOPE, address.high(), address.low(), gatewayClient));
        clients = edit.commit();
    }

    /**
     * Replaces an endpoint's rules, and ends those of its connections and flows that they deny. Does nothing if the
     * endpoint may not use the gateway. The caller must hold the node's lock.
     */
    public void replaceRules(List<IpAddress> addresses, List<GatewayRules> rules) {
        IpAddress address = addresses.getFirst();
        GatewayClient client = gatewayClient(address.high(), address.low());
        if (client != null && !client.rules().equals(rules)) {
            GatewayClient previous = client.replaceRules(rules);
            sockets.execute(() -> client.endIf((protocol, flow) -> isDenied(client, previous, protocol, flow)));
        }
    }

    private boolean allows(GatewayClient client, int protocol, Flow flow) {
        IpAddress target = flow.target();
        return protocol == IpProtocol.TCP || protocol == IpProtocol.UDP
                ? policy.allows(client.rules(), target.high(), target.low(), flow.targetPort())
                : policy.allows(client.rules(), target.high(), target.low());
    }

    /** The host also refuses new flows for reasons that spare the existing ones, as when a published port drains. */
    private boolean isDenied(GatewayClient client, GatewayClient previous, int protocol, Flow flow) {
        try {
            return !allows(client, protocol, flow)
                    || (dialer.isRefusedOnHost(client, protocol, flow)
                            && !dialer.isRefusedOnHost(previous, protocol, flow));
        } catch (IOException e) {
            sockets.errors().record("egress gateway", e);
            return true;
        }
    }

    /** Removes an endpoint and closes its connections and flows. The caller must hold the node's lock. */
    public void remove(List<IpAddress> addresses) {
        AddressMap.Edit<GatewayClient> edit = clients.edit();
        for (IpAddress address : addresses) {
            GatewayClient gatewayClient = edit.get(SCOPE, address.high(), address.low());
            if (gatewayClient != null) {
                edit.remove(SCOPE, address.high(), address.low());
                gatewayClient.detach(sockets);
            }
        }
        clients = edit.commit();
    }

    /** Returns the endpoint with the given address, or null if it may not use the gateway. */
    @Nullable
    GatewayClient gatewayClient(long high, long low) {
        return clients.get(SCOPE, high, low);
    }

    /** Handles a workload's TCP connection request (SYN). Called on a worker thread. */
    private void onConnectionRequest(TcpRequest request) {
        IpAddress client = request.client();
        IpAddress target = request.target();
        GatewayClient gatewayClient = gatewayClient(client.high(), client.low());
        if (gatewayClient == null
                || !policy.allows(gatewayClient.rules(), target.high(), target.low(), request.targetPort())) {
            request.refuse();
        } else if (!gatewayClient.tryQueueAttempt()) {
            request.ignore(); // The event loop is behind, and the workload will repeat its SYN.
        } else if (!budget.tryReserve(TcpRelay.CONNECTING_MEMORY)) {
            gatewayClient.dequeueAttempt();
            request.refuse();
        } else {
            var relay = new TcpRelay(
                    sockets, lane, host, budget, dialer, gatewayClient, request, toWorkload, this::countSent);
            lane.execute(() -> relay.connect(allows(gatewayClient, IpProtocol.TCP, relay.flow())));
        }
    }

    /** Queues a workload's datagram. Returns false if the queue is full. */
    boolean send(GatewayClient gatewayClient, Flow flow, byte[] data) {
        return lane.execute(gatewayClient.queuedBytes(), data.length, () -> {
            if (allows(gatewayClient, IpProtocol.UDP, flow) // The rules may have changed while the task waited.
                    && UdpFlow.send(sockets, budget, dialer, published, gatewayClient, flow, data, toWorkload)) {
                countSent(flow, UdpHeader.LENGTH + data.length);
            }
        });
    }

    /** Queues a workload's echo request, which starts with its ICMP header. Returns false if the queue is full. */
    boolean ping(GatewayClient gatewayClient, IpAddress workload, IpAddress host, byte[] request, boolean mayFragment) {
        Flow flow = PingFlow.flowOf(workload, host, request);
        return lane.execute(gatewayClient.queuedBytes(), request.length, () -> {
            if (allows(gatewayClient, PingFlow.protocol(flow), flow)
                    && PingFlow.send(
                            sockets, budget, dialer, policy, gatewayClient, flow, request, mayFragment, toWorkload)) {
                countSent(flow, request.length);
            }
        });
    }

    /** Charges a workload for a datagram or a SYN. The worker cannot do that, because only the event loop knows whether it leaves. */
    private void countSent(Flow flow, int payloadBytes) {
        PacketDevice sender = devices.apply(flow.client());
        if (sender != null) {
            int bytes = IpHeader.length(flow.client()) + payloadBytes;
            sender.queue(0).countSent(1, bytes, bytes);
        }
    }
}
