package io.dunlin.node.path;

import io.dunlin.lb.ServiceTable;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.FragmentId;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.SctpPacket;
import io.dunlin.vxlan.wire.TcpHeader;
import io.dunlin.vxlan.wire.UdpHeader;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The stage that both paths consult for an address that is not assigned in the network, and may therefore belong to an
 * {@linkplain OutsideClients external client}. Each worker has its own instance. Does not allocate.
 */
final class ClientStage {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** Represents this node's own ingress endpoint in place of a remote VTEP. */
    private static final Route.Remote HERE = new Route.Remote(IpAddress.parse("0.0.0.0"));

    private final OutsideClients clients;
    private final AtomicReference<ServiceTable> services;
    private final ClientKey key = new ClientKey();

    /** @param services the service table, read with acquire semantics for each client packet */
    ClientStage(OutsideClients clients, AtomicReference<ServiceTable> services) {
        this.clients = clients;
        this.services = services;
    }

    /** Delegates to {@link OutsideClients#entrance}. */
    Route.@Nullable Local entrance(int vni) {
        return clients.entrance(vni);
    }

    /**
     * Returns whether an underlay packet with an unassigned source address is a valid client packet for a local
     * backend. The sending VTEP must be attached to the network.
     */
    boolean isFromClient(PacketBatch batch, int index, int vni, ForwardingTable table, long nowNanos) {
        Route.Remote way = table.vtep(vni, batch.peerHigh(index), batch.peerLow(index));
        return way != null && isFromClient(batch, index, vni, way, nowNanos);
    }

    /**
     * Returns whether the local ingress endpoint may send a client's packet to a local backend. The packet has bypassed
     * the balancer, so its flow is recorded here to route the replies.
     */
    boolean isFromEntrance(PacketBatch batch, int index, int vni, long nowNanos) {
        return isFromClient(batch, index, vni, HERE, nowNanos);
    }

    private boolean isFromClient(PacketBatch batch, int index, int vni, Route.Remote way, long nowNanos) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        key.clientHigh = IpHeader.sourceHigh(memory, ip);
        key.clientLow = IpHeader.sourceLow(memory, ip);
        key.backendHigh = IpHeader.destinationHigh(memory, ip);
        key.backendLow = IpHeader.destinationLow(memory, ip);
        int now = seconds(nowNanos);
        int transport = batch.transport(index);
        if (transport == PacketBatch.NO_TRANSPORT) {
            return way.equals(follow(batch, index, false, vni, now));
        }
        int protocol = batch.protocol(index);
        if (!hasPorts(batch, index)) {
            return false;
        }
        key.ends(UdpHeader.sourcePort(memory, transport), UdpHeader.destinationPort(memory, transport), protocol, vni);
        boolean isAccepted = clients.mayReach(key, services.getAcquire())
                && clients.flows().fromClient(key, way, flags(memory, transport, protocol), now);
        if (isAccepted) {
            lead(batch, index, false, vni, way, now);
        }
        return isAccepted;
    }

    /** Returns the route for a backend's packet to a client, or null if there is no such client. */
    @Nullable
    Route toClient(PacketBatch batch, int index, int vni, ForwardingTable table, long nowNanos) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        key.clientHigh = IpHeader.destinationHigh(memory, ip);
        key.clientLow = IpHeader.destinationLow(memory, ip);
        key.backendHigh = IpHeader.sourceHigh(memory, ip);
        key.backendLow = IpHeader.sourceLow(memory, ip);
        Route.Remote way = wayToClient(batch, index, vni, seconds(nowNanos));
        if (HERE.equals(way)) {
            return clients.entrance(vni);
        }
        boolean isMember =
                way != null && table.isVtep(vni, way.vtep().high(), way.vtep().low());
        return isMember ? way : null;
    }

    private Route.@Nullable Remote wayToClient(PacketBatch batch, int index, int vni, int now) {
        Memory memory = batch.memory();
        int transport = batch.transport(index);
        if (transport == PacketBatch.NO_TRANSPORT) {
            return follow(batch, index, true, vni, now);
        }
        int protocol = batch.protocol(index);
        if (!hasPorts(batch, index)) {
            return QuotedClient.read(batch, index, key, vni) ? clients.flows().wayOf(key, now) : null;
        }
        key.ends(UdpHeader.destinationPort(memory, transport), UdpHeader.sourcePort(memory, transport), protocol, vni);
        Route.Remote way = clients.flows().toClient(key, flags(memory, transport, protocol), now);
        if (way != null) {
            lead(batch, index, true, vni, way, now);
        }
        return way;
    }

    /** Records the route of a first fragment, so that the remaining fragments follow it. */
    private void lead(PacketBatch batch, int index, boolean isAnswer, int vni, Route.Remote way, int now) {
        long fragment = FragmentId.of(batch, index);
        if (fragment != FragmentId.NONE) {
            key.fragment(fragment, isAnswer, vni);
            clients.fragments().lead(key, way, now);
        }
    }

    private Route.@Nullable Remote follow(PacketBatch batch, int index, boolean isAnswer, int vni, int now) {
        key.fragment(FragmentId.of(batch, index), isAnswer, vni);
        return clients.fragments().follow(key, now);
    }

    /**
     * Returns whether the packet has ports, which are at the same offset in all three protocols. IpCheck has already
     * validated the length of TCP and UDP headers.
     */
    private static boolean hasPorts(PacketBatch batch, int index) {
        int protocol = batch.protocol(index);
        return protocol == IpProtocol.TCP
                || protocol == IpProtocol.UDP
                || protocol == IpProtocol.SCTP
                        && batch.start(index) + batch.length(index) - batch.transport(index) >= SctpPacket.LENGTH;
    }

    /**
     * Returns the TCP flags or their equivalent. An SCTP packet that belongs to no association counts as a reset, so
     * its flow expires unless more packets follow soon.
     */
    private static int flags(Memory memory, int transport, int protocol) {
        return switch (protocol) {
            case IpProtocol.TCP -> TcpHeader.flags(memory, transport);
            case IpProtocol.SCTP ->
                SctpPacket.isOfNone(SctpPacket.chunkType(memory, transport)) ? TcpHeader.FLAG_RST : 0;
            default -> 0;
        };
    }

    private static int seconds(long nanos) {
        return (int) (nanos / NANOS_PER_SECOND);
    }
}
