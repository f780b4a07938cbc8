package io.dunlin.node.packet.flows;

import io.dunlin.lb.Redispatcher;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.ServiceTable;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.policy.Verdict;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.SctpPacket;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Follows the packets that start or answer a call through a path, and records them in {@link RecentFlows}.
 * <ol>
 *   <li>{@link #begin} selects SYNs, SYN-ACKs and the datagrams that the {@link DatagramFilter} passes, and notes their
 *       addresses before any stage rewrites them.
 *   <li>The stages report what they do with the packet, unless the batch shows it.
 *   <li>{@link #end} names both sides and derives the verdict. A datagram is a reply if the table has a call in the
 *       opposite direction to its source port.
 * </ol>
 *
 * <p>Each worker has its own instance. Only {@link #outcome} allocates.
 */
public final class FlowRecorder {
    private static final int NOT_OFFERED = -1;

    private final RecentFlows flows;
    private final Guards guards;
    private final AtomicReference<ServiceTable> services;
    private final DatagramFilter datagrams;
    private final FlowRow call = new FlowRow();
    private final FlowRow reverse = new FlowRow();

    // The state of the current packet. The rest of it is in the call.
    private boolean isFollowed;
    private boolean isSelected;
    private boolean isRedirected;
    private boolean isFromGateway;
    private int key;
    private int sourcePort;
    private int flags;
    private Verdict checked = Verdict.UNCHECKED;

    /**
     * Creates the recorder of one worker.
     *
     * @param guards knows the identities of endpoints
     */
    public FlowRecorder(RecentFlows flows, Guards guards, AtomicReference<ServiceTable> services) {
        this.flows = flows;
        this.guards = guards;
        this.services = services;
        this.datagrams = new DatagramFilter(flows);
    }

    /**
     * Makes a packet that has passed {@code IpCheck} the current one.
     *
     * @param isTraced whether its {@link #outcome} is needed even if it is not recorded
     * @return whether {@link #end} must be called for it
     */
    public boolean begin(PacketBatch batch, int index, int vni, boolean isTraced, long nowNanos) {
        isSelected = selects(batch, index, vni, nowNanos);
        isFollowed = isSelected || isTraced;
        if (isFollowed) {
            read(batch, index, vni);
        }
        return isFollowed;
    }

    private boolean selects(PacketBatch batch, int index, int vni, long nowNanos) {
        if (!hasPorts(batch, index)) {
            return false;
        }
        Memory memory = batch.memory();
        int transport = batch.transport(index);
        if (batch.protocol(index) == IpProtocol.TCP) {
            return (TcpHeader.flags(memory, transport) & TcpHeader.FLAG_SYN) != 0;
        }
        // The flow hash is the same in both directions, and does not cover the ports of fragments or of SCTP.
        int source = (int) IpHeader.sourceLow(memory, batch.start(index));
        key = batch.flow(index) + UdpHeader.ports(memory, transport) + (source + (vni << 8)) * 0x85EB_CA6B;
        return datagrams.selects(vni, key, nowNanos);
    }

    private static boolean hasPorts(PacketBatch batch, int index) {
        int protocol = batch.protocol(index);
        int transport = batch.transport(index);
        return transport != PacketBatch.NO_TRANSPORT
                && (protocol == IpProtocol.TCP
                        || protocol == IpProtocol.UDP
                        || protocol == IpProtocol.SCTP
                                && batch.start(index) + batch.length(index) - transport >= SctpPacket.LENGTH);
    }

    private void read(PacketBatch batch, int index, int vni) {
        Memory memory = batch.memory();
        boolean hasPorts = hasPorts(batch, index);
        call.vni = vni;
        call.protocol = batch.protocol(index);
        call.callerHigh = IpHeader.sourceHigh(memory, batch.start(index));
        call.callerLow = IpHeader.sourceLow(memory, batch.start(index));
        call.reason = null;
        sourcePort = hasPorts ? UdpHeader.sourcePort(memory, batch.transport(index)) : 0;
        flags = hasPorts && call.protocol == IpProtocol.TCP ? TcpHeader.flags(memory, batch.transport(index)) : 0;
        call.isRedispatched = isInitialSyn()
                && memory.u16(batch.transport(index) + TcpHeader.URGENT_POINTER) == Redispatcher.COPIED_SYN;
        checked = Verdict.UNCHECKED;
        isRedirected = false;
        isFromGateway = false;
        readDestination(batch, index);
    }

    private void readDestination(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        call.targetHigh = IpHeader.destinationHigh(memory, batch.start(index));
        call.targetLow = IpHeader.destinationLow(memory, batch.start(index));
        call.port = hasPorts(batch, index) ? UdpHeader.destinationPort(memory, batch.transport(index)) : 0;
    }

    /** Notes that the load balancer has rewritten the current packet. Its original source remains the caller. */
    public void balanced(PacketBatch batch, int index) {
        if (isFollowed) {
            isRedirected = true;
            readDestination(batch, index);
        }
    }

    /** Notes the verdict of the access rules on the current packet. */
    public void checked(Verdict verdict) {
        if (isFollowed) {
            checked = verdict;
        }
    }

    /** Notes that the current packet was refused, and that its buffer now holds a RST or an ICMP error. */
    public void refused(DropReason reason) {
        call.reason = reason;
    }

    /** Notes that the current packet comes from the egress gateway, which sends only replies. */
    public void fromGateway() {
        isFromGateway = true;
    }

    /** Records the current packet, which has been routed or refused. */
    public void end(PacketBatch batch, int index, ForwardingTable table, long nowNanos) {
        Identity source = guards.identity(call.vni, call.callerHigh, call.callerLow);
        Identity destination = guards.identity(call.vni, call.targetHigh, call.targetLow);
        Service service =
                destination != null ? null : services.getAcquire().serviceAt(call.vni, call.targetHigh, call.targetLow);
        call.caller = workload(source);
        call.target = workload(destination);
        call.service = service == null ? null : service.name();
        if (batch.isDropped(index)) {
            call.reason = batch.dropReason(index);
        }
        call.verdict = verdict(service, table);
        // A forged source would name the wrong caller, and multicast is dropped before its source is checked.
        boolean mayBeForged = call.reason == DropReason.SPOOFED_SOURCE || call.reason == DropReason.MULTICAST;
        // A datagram that is too big is sent again in fragments.
        if (!isSelected || mayBeForged || call.reason == DropReason.TOO_BIG) {
            return;
        }
        boolean isNew = call.protocol == IpProtocol.TCP || datagrams.mark(key);
        // A source that has a route but no identity is an endpoint that is being removed, not a client from outside.
        boolean hasCaller = source != null || table.route(call.vni, call.callerHigh, call.callerLow) == null;
        if (hasCaller && !isFromGateway && !recordAsReply(nowNanos) && isCall()) {
            flows.add(call, isNew, nowNanos);
        }
    }

    /** An ingress endpoint stands for the clients of published ports, which have no identity. */
    private static @Nullable Identity workload(@Nullable Identity identity) {
        return identity == null || identity.isIngress() ? null : identity;
    }

    private FlowVerdict verdict(@Nullable Service service, ForwardingTable table) {
        if (call.reason == null) {
            if (checked == Verdict.AUDITED) {
                return FlowVerdict.AUDITED;
            }
            Route route = table.route(call.vni, call.targetHigh, call.targetLow);
            return route instanceof Route.Remote ? FlowVerdict.SENT : FlowVerdict.ALLOWED;
        }
        if (call.reason != DropReason.SERVICE_UNAVAILABLE || service == null) {
            return call.reason == DropReason.DENIED ? FlowVerdict.DENIED : FlowVerdict.DROPPED;
        }
        if (call.protocol == IpProtocol.TCP && !isInitialSyn()) {
            call.reason = DropReason.SERVICE_NO_FLOW;
            return FlowVerdict.DROPPED;
        }
        int port = backendPort(service.ports());
        if (port == NOT_OFFERED) {
            return FlowVerdict.PORT_NOT_OFFERED;
        }
        call.port = port;
        return FlowVerdict.NO_BACKEND;
    }

    private int backendPort(List<ServicePort> offered) {
        if (call.protocol != IpProtocol.TCP && call.protocol != IpProtocol.UDP) {
            return call.protocol == IpProtocol.ICMP || call.protocol == IpProtocol.ICMPV6 ? 0 : NOT_OFFERED;
        }
        for (int i = 0; i < offered.size(); i++) {
            if (offered.get(i).protocol() == call.protocol && offered.get(i).port() == call.port) {
                return offered.get(i).target();
            }
        }
        return offered.isEmpty() ? call.port : NOT_OFFERED;
    }

    private boolean isInitialSyn() {
        int handshake = TcpHeader.FLAG_SYN | TcpHeader.FLAG_ACK | TcpHeader.FLAG_RST | TcpHeader.FLAG_FIN;
        return (flags & handshake) == TcpHeader.FLAG_SYN;
    }

    /** Marks the call that the packet answers, and returns whether the packet is only a reply. */
    private boolean recordAsReply(long nowNanos) {
        if (isInitialSyn() || call.service != null) {
            return false;
        }
        reverse.vni = call.vni;
        reverse.caller = call.target;
        reverse.target = call.caller;
        reverse.protocol = call.protocol;
        reverse.port = sourcePort;
        boolean isKnown = call.caller != null && flows.answer(reverse, call.reason == null, nowNanos);
        // Either of two peers that use the same port may send first, so each needs a rule.
        return call.protocol == IpProtocol.TCP || (isKnown || checked == Verdict.REPLY) && sourcePort != call.port;
    }

    /** Leaves out traffic to the gateway and beyond it, and that of an endpoint to itself, such as health checks. */
    private boolean isCall() {
        if (call.port == Flow.MANY_PORTS) {
            return false;
        }
        if (call.target != null) {
            return isRedirected || call.callerLow != call.targetLow || call.callerHigh != call.targetHigh;
        }
        // A datagram to an unassigned address is usually a reply to a client that has gone.
        return call.service != null || call.protocol == IpProtocol.TCP && call.reason == DropReason.UNKNOWN_DESTINATION;
    }

    /** Describes the current packet after {@link #end}, for a trace. */
    public PacketOutcome outcome() {
        String port = call.port == 0 ? "" : call.port + "/" + Flow.protocolName(call.protocol);
        String explanation = switch (call.verdict) {
            case NO_BACKEND ->
                "service " + call.service + " has no available backend" + (port.isEmpty() ? "" : " on " + port);
            case PORT_NOT_OFFERED ->
                "service " + call.service + " does not offer " + (port.isEmpty() ? "this protocol" : port);
            default -> call.reason == null ? "" : call.reason.description();
        };
        return new PacketOutcome(
                FlowParty.of(call.caller, null, new IpAddress(call.callerHigh, call.callerLow)),
                FlowParty.of(call.target, call.service, new IpAddress(call.targetHigh, call.targetLow)),
                call.verdict,
                call.reason,
                explanation);
    }

    /** Selects every datagram flow again, as if a second had passed. The warm-up needs this, because its clock crawls. */
    public void endPeriod() {
        datagrams.endPeriod();
    }
}
