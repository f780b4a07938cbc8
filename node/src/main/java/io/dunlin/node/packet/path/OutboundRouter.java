package io.dunlin.node.packet.path;

import io.dunlin.lb.Balancer.Verdict;
import io.dunlin.node.edge.dns.WorkloadNetworks;
import io.dunlin.node.packet.flows.FlowRecorder;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.internal.FlowHash;
import io.dunlin.vxlan.internal.MssClamp;
import io.dunlin.vxlan.internal.PacketRoute;
import io.dunlin.vxlan.internal.TooBigAnswer;
import io.dunlin.vxlan.internal.UnreachableAnswer;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Vni;
import org.jspecify.annotations.Nullable;

/**
 * Decides where each packet of the {@link OutboundPath} goes: it runs the stages from the source check to the encapsulation, and
 * tells {@link Egress}. What is the same for all packets of a network is set once, by {@link #begin}. Confined to the worker's
 * thread.
 */
final class OutboundRouter {
    /** The stages of one outbound path. */
    record Stages(
            PacketBatch batch,
            int worker,
            ServiceStage services,
            PolicyFilter policy,
            GatewayStage gateway,
            PeerMtus peerMtus,
            Egress egress,
            Counters counters,
            IcmpErrorLimit icmpErrors) {}

    private final PacketBatch batch;
    private final int worker;
    private final ServiceStage services;
    private final PolicyFilter policy;
    private final GatewayStage gateway;
    private final PeerMtus peerMtus;
    private final Egress egress;
    private final Counters counters;
    private final IcmpErrorLimit icmpErrors;
    private final FlowRecorder recorder;
    private final Ipv6Fragments fragments;
    private final UnroutedFlows unrouted;

    /** Takes a reply that moves to another network of its workload. It is null there, because a reply moves only once. */
    private final @Nullable OutboundRouter otherNetwork;

    // These stay the same from one call of begin to the next.
    private ForwardingTable.Network network = new ForwardingTable.Network(new Vni(1), 0, false, null, null);
    private ForwardingTable table = ForwardingTable.empty();
    private @Nullable PacketTrace trace;
    private int vni;
    private long nowNanos;
    private boolean hasServices;
    private boolean hasIsolation;
    private boolean hasRules;

    OutboundRouter(Stages stages) {
        this(stages, new OutboundRouter(stages, null));
    }

    private OutboundRouter(Stages stages, @Nullable OutboundRouter otherNetwork) {
        this.batch = stages.batch();
        this.worker = stages.worker();
        this.services = stages.services();
        this.policy = stages.policy();
        this.gateway = stages.gateway();
        this.peerMtus = stages.peerMtus();
        this.egress = stages.egress();
        this.counters = stages.counters();
        this.icmpErrors = stages.icmpErrors();
        this.recorder = services.recorder();
        this.fragments = otherNetwork == null ? new Ipv6Fragments() : otherNetwork.fragments;
        this.unrouted = otherNetwork == null ? new UnroutedFlows() : otherNetwork.unrouted;
        this.otherNetwork = otherNetwork;
    }

    /** Prepares for the packets of one network in the current batch. */
    void begin(ForwardingTable.Network network, ForwardingTable table, @Nullable PacketTrace trace, long nowNanos) {
        this.network = network;
        this.table = table;
        this.trace = trace;
        this.nowNanos = nowNanos;
        vni = network.vni().value();
        hasServices = services.hasServices(vni);
        hasIsolation = services.isolation().covers(vni);
        hasRules = policy.covers(vni);
    }

    /** Handles a valid packet that a device has sent. */
    void forward(int i, PacketDevice device) {
        Route from = PacketRoute.ofSource(batch, i, vni, table);
        boolean isExternalSource = from == null;
        if (isExternalSource) {
            from = externalSourceRoute(i, device);
            batch.setOutside(i);
        }
        if (!(from instanceof Route.Local own) || !isSame(own.device().queue(worker), device)) {
            batch.drop(i, DropReason.SPOOFED_SOURCE);
            return;
        }
        if (hasIsolation && services.isolation().blocksSource(batch, i, vni, table)) {
            batch.drop(i, DropReason.ISOLATED);
            return;
        }
        if (hasRules) {
            policy.read(i);
        }
        Verdict verdict = hasServices ? balance(i, own) : Verdict.PASSED;
        if (verdict == Verdict.PASSED || verdict == Verdict.REWRITTEN) {
            route(i, own, isExternalSource, verdict == Verdict.REWRITTEN);
        }
    }

    /** Runs a packet that the load balancer has generated for a client through all stages that follow it. */
    void forwardAsClient(int i) {
        Route from = PacketRoute.ofSource(batch, i, vni, table);
        if (!((from == null ? services.clients().ingress(vni) : from) instanceof Route.Local own)) {
            batch.drop(i, DropReason.SERVICE_NO_FLOW); // The client has been detached.
            return;
        }
        policy.read(i);
        boolean isFollowed = recorder.begin(batch, i, vni, false, nowNanos);
        if (from == null) {
            batch.setOutside(i);
        }
        route(i, own, from == null, /* isRewritten= */ true);
        if (isFollowed) {
            recorder.end(batch, i, table, nowNanos);
        }
    }

    /** Sends a packet that the load balancer has generated, and that needs no check. */
    void forwardUnchecked(int i) {
        Route route = PacketRoute.ofDestination(batch, i, vni, table);
        switch (route == null ? services.clients().ingress(vni) : route) {
            case Route.Local local -> egress.toDevice(i, local);
            case Route.Remote remote -> {
                encapsulate(i, MacAddress.ofEndpoint(PacketRoute.sourceLow(batch, i)), remote);
                egress.toUnderlay(batch, i, network, nowNanos);
            }
            case null, default -> batch.drop(i, DropReason.UNKNOWN_DESTINATION);
        }
    }

    /**
     * Returns the route to the egress gateway or the ingress endpoint. These are the only local devices that may send
     * packets with a source address outside the network.
     */
    private @Nullable Route externalSourceRoute(int i, PacketDevice device) {
        Route outside = PacketRoute.defaultRoute(batch, i, vni, table);
        boolean isGateway =
                outside instanceof Route.Local there && isSame(there.device().queue(worker), device);
        if (!isGateway) {
            return services.clients().ingress(vni);
        }
        recorder.fromGateway();
        return outside;
    }

    /** Runs the packet through the load balancer, and deals with one that it answers or queues. */
    private Verdict balance(int i, Route.Local own) {
        if (services.clients().isToRemoteIngress(batch, i, vni, nowNanos)) {
            return Verdict.PASSED;
        }
        Verdict verdict = services.outbound(batch, i, vni, nowNanos);
        if (verdict == Verdict.REWRITTEN) {
            // Recompute the flow hash, so that it matches the hash that the other node computes for the replies.
            FlowHash.renew(batch, i);
            recorder.balanced(batch, i);
            if (trace != null) {
                trace.balanced(batch, i);
            }
        } else if (verdict == Verdict.ANSWERED) {
            recorder.refused(DropReason.SERVICE_UNAVAILABLE);
            batch.setRefused(i);
            egress.toDevice(i, own);
        } else if (verdict == Verdict.DROPPED && services.isHeld()) {
            egress.awaitFirst(i);
        }
        return verdict;
    }

    /**
     * Sends a packet towards its destination.
     *
     * @param isRewritten whether the load balancer has rewritten its addresses
     */
    private void route(int i, Route.Local own, boolean isExternalSource, boolean isRewritten) {
        Route route = PacketRoute.ofDestination(batch, i, vni, table);
        boolean isLeaving = route == null;
        if (isLeaving && hasServices) {
            // An external client gets a service's reply through this node's ingress endpoint.
            route = isRewritten
                    ? services.clients().ingress(vni)
                    : services.clients().toClient(batch, i, vni, table, nowNanos);
        }
        if (route == null) {
            if (moveReply(i) || gateway.interceptsDns(i, own, network, nowNanos)) {
                return;
            }
            route = services.clients().isToSubnet(batch, i, vni)
                    ? null
                    : PacketRoute.defaultRoute(batch, i, vni, table);
        }
        if (isLeaving) {
            batch.setOutside(i);
        }
        if (trace != null) {
            trace.routed(i, vni, route);
        }
        switch (route) {
            case null -> dropUnrouted(i, own, isRewritten);
            case Route.Drop drop -> batch.drop(i, drop.reason());
            case Route.Gateway _ -> {
                if (fits(i, own, network.mtu(), network.mtu())) {
                    gateway.answer(i, own, network, nowNanos);
                }
            }
            case Route.Local local -> {
                boolean isFromIngress = isExternalSource
                        && hasServices
                        && own.equals(services.clients().ingress(vni));
                if (isFromIngress && !services.clients().isFromIngress(batch, i, vni, isRewritten, nowNanos)) {
                    refuseClient(i, own);
                } else if (hasIsolation && services.isolation().blocksDestination(batch, i, vni)) {
                    batch.drop(i, DropReason.ISOLATED);
                } else if (isAllowed(i, own, local) && fits(i, own, network.mtu(), network.mtu())) {
                    egress.toDevice(i, local);
                }
            }
            case Route.Remote remote -> {
                if (isAllowed(i, own, remote)) {
                    forwardToRemote(i, own, remote);
                }
            }
        }
    }

    private boolean isAllowed(int i, Route.Local own, Route to) {
        return !hasRules || policy.passes(i, own, to, vni, table, trace, nowNanos);
    }

    /** Sends a UDP reply through the network that its request came from, if that is another one, and returns whether it is. */
    private boolean moveReply(int i) {
        if (otherNetwork == null) {
            return false;
        }
        WorkloadNetworks.Sibling called = services.clients().calledAddress(batch, i, vni, nowNanos);
        ForwardingTable.Network other =
                called == null ? null : table.network(called.network().value());
        if (called == null || other == null) {
            return false;
        }
        IpAddress address = called.address();
        if (!(table.route(other.vni().value(), address.high(), address.low()) instanceof Route.Local own)) {
            return false;
        }
        UdpSource.rewrite(batch, i, address);
        FlowHash.renew(batch, i);
        otherNetwork.begin(other, table, trace, nowNanos);
        otherNetwork.forward(i, own.device().queue(worker));
        return true;
    }

    /** Drops a packet without a route, or replaces it with an ICMP error. The sockets of an in-memory endpoint time out themselves. */
    private void dropUnrouted(int i, Route.Local own, boolean isRewritten) {
        if (own.device().descriptor() != PacketDevice.NO_DESCRIPTOR
                && !(hasServices && isRewritten)
                && unrouted.isOverdue(vni, batch.flow(i), nowNanos)
                && icmpErrors.allows(vni, nowNanos)
                && UnreachableAnswer.answerHostUnreachable(batch, i)) {
            counters.drop(DropReason.UNKNOWN_DESTINATION); // The packet's buffer now holds the error.
            recorder.refused(DropReason.UNKNOWN_DESTINATION);
            batch.setRefused(i);
            egress.toDevice(i, own);
        } else {
            batch.drop(i, DropReason.UNKNOWN_DESTINATION);
        }
    }

    /** Drops a client's packet that a local backend may not receive, or replaces it with a RST. */
    private void refuseClient(int i, Route.Local ingress) {
        if (!services.clients().isRefused()) {
            batch.drop(i, DropReason.SPOOFED_SOURCE);
            return;
        }
        counters.drop(DropReason.SPOOFED_SOURCE);
        recorder.refused(DropReason.SPOOFED_SOURCE);
        batch.setRefused(i);
        SynReset.answer(batch, i, services.clients().isPortInUse(nowNanos));
        services.inbound(batch, i, vni, nowNanos); // The ingress endpoint expects the RST from the virtual IP.
        egress.toDevice(i, ingress);
    }

    private void forwardToRemote(int i, Route.Local own, Route.Remote remote) {
        peerMtus.select(remote.vtep(), network);
        int accepted = peerMtus.accepted(batch, i);
        if (!fits(i, own, accepted, peerMtus.tcpMtu())) {
            return;
        }
        boolean needsFragments = accepted > peerMtus.mtu() && Segmenter.largest(batch, i) > peerMtus.mtu();
        long fromMac = IdentityMacs.source(batch, i, own, remote.announcedMac());
        if (egress.toBulkLink(batch, i, fromMac, remote, network)) {
            return;
        }
        peerMtus.onSend(remote.vtep().high(), remote.vtep().low(), batch.length(i));
        encapsulate(i, fromMac, remote);
        if (needsFragments) {
            fragments.split(batch, i, peerMtus.mtu());
        }
        if (!batch.isDropped(i)) {
            egress.toUnderlay(batch, i, network, peerMtus.mtu(), nowNanos);
        }
    }

    private void encapsulate(int i, long fromMac, Route.Remote remote) {
        VxlanEncap.encap(batch, i, vni, fromMac, remote.mac(PacketRoute.destinationLow(batch, i)));
        batch.setPeer(i, remote.vtep().high(), remote.vtep().low());
    }

    /** Returns whether the packet fits the MTU. An oversized packet is dropped, or replaced with an ICMP error for its sender. */
    private boolean fits(int i, Route.Local own, int mtu, int tcpMtu) {
        if (Segmenter.largest(batch, i) <= mtu) {
            if (MssClamp.clamp(batch, i, tcpMtu)) {
                counters.add(Counter.MSS_CLAMPED, 1);
            }
            return true;
        }
        if (icmpErrors.allows(vni, nowNanos) && TooBigAnswer.answer(batch, i, network, mtu)) {
            // Count the original packet as dropped. Its buffer now holds the ICMP error.
            counters.drop(DropReason.TOO_BIG);
            recorder.refused(DropReason.TOO_BIG);
            batch.setRefused(i);
            counters.add(Counter.TOO_BIG_ANSWERED, 1);
            if (hasServices) {
                // Undo the address translation: the ICMP error must quote the packet as the workload sent it.
                services.inbound(batch, i, vni, nowNanos);
            }
            egress.toDevice(i, own);
        } else {
            batch.drop(i, DropReason.TOO_BIG);
        }
        return false;
    }

    @SuppressWarnings("ReferenceEquality") // devices are compared by identity
    private static boolean isSame(PacketDevice one, PacketDevice other) {
        return one == other;
    }
}
