package io.dunlin.node.packet.path;

import io.dunlin.lb.FlowSweep;
import io.dunlin.lb.Redispatcher;
import io.dunlin.node.edge.dns.GatewayDns;
import io.dunlin.node.edge.dns.WorkloadNetworks;
import io.dunlin.node.packet.bulk.BulkLinks;
import io.dunlin.node.packet.bulk.Invitation;
import io.dunlin.node.packet.capture.Tap;
import io.dunlin.node.packet.flows.FlowRecorder;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.node.state.services.Isolation;
import io.dunlin.vxlan.FlowHash;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.MssClamp;
import io.dunlin.vxlan.ProbeFrame;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.TooBigAnswer;
import io.dunlin.vxlan.UnreachableAnswer;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The path of a packet from a workload to the network. Each stage processes a batch:
 * <ol>
 *   <li>{@link PacketDevice#receive} reads IP packets from the endpoint's device.
 *   <li>{@link IpCheck} validates each packet, and {@link Segmenter#check} verifies that a GSO packet can be segmented.
 *   <li>The source address is checked to belong to the endpoint.
 *   <li>{@link Isolation} drops what an isolated endpoint may not send, and after routing what it may not receive.
 *   <li>{@link ServiceStage}, in networks with services, rewrites the addresses of packets to a virtual IP and of
 *       replies from backends.
 *   <li>The {@link ForwardingTable} routes the destination. Addresses outside the network go to its egress gateway, if
 *       it has one. A flow that stays without a route gets an ICMP error ({@link UnroutedFlows}).
 *   <li>{@link PolicyFilter}, in networks with access rules, tracks flows and refuses what the rules do not allow.
 *   <li>{@link MssClamp} and {@link TooBigAnswer} enforce the MTU, which {@link PeerMtus} computes for remote VTEPs.
 *   <li>{@link GatewayStage} responds to pings and DNS queries for the gateway address; other
 *       packets to that address are rejected.
 *   <li>{@link BulkEgress} takes large TCP packets for a peer that has a bulk link, and encrypts them whole.
 *   <li>{@link VxlanEncap} prepends the headers to packets that leave the node, and segments GSO packets.
 *   <li>{@link Ipv6Fragments} splits an IPv6 packet whose path cannot carry 1280 bytes.
 *   <li>{@link EspOutbound} encrypts each segment of an encrypted network, or queues the packet until a key is
 *       available.
 *   <li>{@link PathEgress} takes the packets for peers that are not reached directly. It has them encrypted in any
 *       network, and sends them through a punched hole, a relay or a link.
 *   <li>{@link FlowRecorder} records the packets that start or answer a call, with their verdict.
 *   <li>{@link MulticastStage} copies multicast and broadcast packets, in networks with that option.
 *   <li>{@link Egress} sends the packet to the underlay, or to a local device if it is for a local endpoint or is the
 *       node's own reply.
 *   <li>{@link StandInSocket} replaces the stand-in address of a node on a free port with its address and port.
 * </ol>
 *
 * <p>Runs on the worker's thread, and allocates only for DNS queries that are forwarded upstream.
 */
public final class OutboundPath {
    /**
     * The inner UDP source port range for data-path probes. These are ephemeral ports (RFC 7881). The inner port
     * determines the outer source port. The range is large enough for the probes to cover every outer source port that
     * the underlay sockets may use.
     */
    private static final int FIRST_PROBE_PORT = 49_152;

    private static final int PROBE_PORTS = 128;

    private final PacketBatch batch;
    private final int worker;
    private final EspContexts esp;
    private final ServiceStage services;
    private final Egress egress;
    private final PolicyFilter policy;
    private final FlowRecorder recorder;
    private final Counters counters;
    private final IcmpErrorLimit icmpErrors;
    private final PathMtus mtus;
    private final PeerMtus peerMtus;
    private final Ipv6Fragments fragments = new Ipv6Fragments();
    private final GatewayStage gateway;
    private final UnroutedFlows unrouted = new UnroutedFlows();

    /** Null until the node has a multicast network. */
    private @Nullable MulticastStage multicast;

    /** The packet capture, or null while there is none. */
    private @Nullable Tap tap;

    /** Whether the current batch belongs to a network with services. */
    private boolean hasServices;

    /** Whether the current batch belongs to a network with isolated endpoints. */
    private boolean hasIsolation;

    /** Whether the current batch belongs to a network in which a local endpoint has access rules. */
    private boolean hasRules;

    /** Whether the load balancer has rewritten the current packet's addresses. */
    private boolean isRewritten;

    /** Whether the current packet has been moved to another network of its workload. */
    private boolean isMoved;

    /**
     * Creates the outbound path of one worker.
     *
     * @param worker the index of the worker that runs this path
     * @param mtus the path MTUs to other VTEPs
     * @param names the DNS server, or null to answer no DNS queries
     */
    public OutboundPath(
            PacketBatch batch,
            int worker,
            UdpBatchSocket underlay,
            Transit transit,
            EspContexts esp,
            ServiceStage services,
            Counters counters,
            IcmpErrorLimit icmpErrors,
            PathMtus mtus,
            @Nullable GatewayDns names) {
        this.batch = batch;
        this.worker = worker;
        this.esp = esp;
        this.services = services;
        this.counters = counters;
        this.icmpErrors = icmpErrors;
        this.mtus = mtus;
        this.peerMtus = new PeerMtus(mtus, transit, underlay.localAddress().getAddress() instanceof Inet4Address);
        this.egress = new Egress(worker, underlay, transit, new EspOutbound(esp, counters), counters, batch.capacity());
        this.recorder = services.recorder();
        this.gateway = new GatewayStage(batch, egress, counters, recorder, names);
        this.policy = new PolicyFilter(batch, services, egress);
    }

    /**
     * Processes one batch from the device through all stages.
     *
     * @param vni the network that the device's endpoint is attached to
     * @return the number of packets received
     * @throws IOException if the device no longer exists
     */
    public int run(PacketDevice device, int vni, ForwardingTable table, @Nullable PacketTrace trace, long nowNanos)
            throws IOException {
        egress.clear(batch);
        int received = device.receive(batch);
        if (received == 0) {
            return 0;
        }
        counters.add(Counter.DEVICE_RECEIVED_PACKETS, received);
        counters.add(Counter.DEVICE_RECEIVED_BYTES, batch.bytes());
        if (tap != null) {
            tap.fromDevice(device, batch);
        }
        if (trace != null) {
            trace.received(batch, device.name());
        }
        ForwardingTable.Network network = table.network(vni);
        selectStages(vni);
        boolean isPrefetched = hasServices && network != null && received > 1 && services.isLarge();
        if (isPrefetched) {
            prefetch(vni);
        }
        int known = batch.count();
        // The batch may grow: queued out-of-order fragments are appended when their first fragment arrives.
        for (int i = 0; i < batch.count(); i++) {
            if (network == null) {
                batch.drop(i, DropReason.UNKNOWN_VNI);
                continue;
            }
            if (!isPrefetched || i >= known) {
                check(i);
            }
            if (trace != null && i >= known) {
                trace.released(batch, i);
            }
            if (!batch.isDropped(i)) {
                boolean isFollowed = recorder.begin(batch, i, vni, trace != null, nowNanos);
                forward(i, device, network, table, trace, nowNanos);
                if (isFollowed) {
                    recorder.end(batch, i, table, nowNanos);
                }
                if (trace != null) {
                    trace.decided(i, recorder.outcome());
                }
            }
        }
        if (multicast != null) {
            multicast.outbound(batch, egress, device, table, trace, nowNanos);
        }
        flush();
        if (trace != null) {
            trace.finished(batch, egress);
        }
        policy.sendRefusals(table, nowNanos);
        return received;
    }

    /** Adds the multicast stage, and returns it for the worker's inbound path. Must be called between two batches. */
    public MulticastStage enableMulticast(MulticastStage.Shared shared) {
        multicast = new MulticastStage(shared, services, egress, peerMtus, counters);
        return multicast;
    }

    /** Adds the stage for bulk links. Must be called between two batches. */
    public void enableBulkLinks(BulkLinks links) {
        egress.enableBulkLinks(links);
    }

    /** Invites a VTEP to a bulk link. Must be called between two batches. */
    public void sendInvitation(IpAddress vtep, Invitation invitation) {
        egress.clear(batch);
        egress.invite(batch, vtep, invitation);
        flush();
    }

    private void selectStages(int vni) {
        hasServices = services.hasServices(vni);
        hasIsolation = services.isolation().covers(vni);
        hasRules = policy.covers(vni);
    }

    private void check(int i) {
        IpCheck.check(batch, i);
        if (!batch.isDropped(i)) {
            Segmenter.check(batch, i);
        }
    }

    /**
     * Validates all packets of the batch and prefetches their flow table entries, before any packet is load-balanced.
     */
    private void prefetch(int vni) {
        for (int i = 0; i < batch.count(); i++) {
            check(i);
            if (!batch.isDropped(i)) {
                services.expectOutbound(batch, i, vni);
            }
        }
    }

    /**
     * Encrypts and sends the queued packets that now have a security association, and drops the expired ones. Must be
     * called between two packet batches.
     */
    public void sendHeld(long nowNanos) {
        expireHeld(nowNanos);
        do {
            egress.clear(batch);
            esp.held().drainTo(batch, esp);
            for (int i = 0; i < batch.count(); i++) {
                egress.encryptToUnderlay(batch, i, nowNanos);
            }
            flush();
        } while (batch.count() > 0);
    }

    /**
     * Runs the next increment of the flow table sweep. For each flow that the sweep closes, sends TCP RSTs on behalf of
     * the workloads. Must be called between two packet batches.
     */
    public void sendResets(FlowSweep sweep, ForwardingTable table, long nowNanos) {
        egress.clear(batch);
        sweep.run(batch, nowNanos);
        for (int i = 0; i < batch.count(); i++) {
            sendUnchecked(i, sweep.vni(i), table, nowNanos);
        }
        flush();
    }

    /** Sends the SYNs that move on to another backend, and the RSTs that follow. Must be called between two batches. */
    public void redispatch(Redispatcher redispatcher, ForwardingTable table, long nowNanos) {
        egress.clear(batch);
        redispatcher.run(batch, nowNanos);
        for (int i = 0; i < batch.count(); i++) {
            check(i);
            if (services.isFromService(batch, i, redispatcher.vni(i))) {
                sendUnchecked(i, redispatcher.vni(i), table, nowNanos);
            } else {
                sendAsClient(i, redispatcher.vni(i), table, nowNanos);
            }
        }
        flush();
        policy.sendRefusals(table, nowNanos);
    }

    /** Runs a packet that the load balancer has generated for a client through all stages that follow it. */
    private void sendAsClient(int i, int vni, ForwardingTable table, long nowNanos) {
        ForwardingTable.Network network = table.network(vni);
        Route from = PacketRoute.ofSource(batch, i, vni, table);
        if (network == null || !((from == null ? services.clients().ingress(vni) : from) instanceof Route.Local own)) {
            batch.drop(i, DropReason.SERVICE_NO_FLOW); // The client has been detached.
            return;
        }
        selectStages(vni);
        isRewritten = true;
        policy.read(i);
        boolean isFollowed = recorder.begin(batch, i, vni, false, nowNanos);
        route(i, own, from == null, network, table, null, nowNanos);
        if (isFollowed) {
            recorder.end(batch, i, table, nowNanos);
        }
    }

    private void sendUnchecked(int i, int vni, ForwardingTable table, long nowNanos) {
        ForwardingTable.Network network = table.network(vni);
        if (network == null) {
            batch.drop(i, DropReason.UNKNOWN_VNI);
            return;
        }
        Route route = PacketRoute.ofDestination(batch, i, vni, table);
        switch (route == null ? services.clients().ingress(vni) : route) {
            case Route.Local local -> egress.toDevice(i, local);
            case Route.Remote remote -> {
                long from = MacAddress.ofEndpoint(PacketRoute.sourceLow(batch, i));
                encapsulate(i, from, remote, network);
                egress.toUnderlay(batch, i, network, nowNanos);
            }
            case null, default -> batch.drop(i, DropReason.UNKNOWN_DESTINATION);
        }
    }

    /** Starts capturing packets, or stops if the tap is null. Must be called between two batches. */
    public void setTap(@Nullable Tap tap) {
        this.tap = tap;
        egress.setTap(tap);
    }

    private void flush() {
        egress.flush(batch);
        if (egress.hadTooBig()) {
            for (int i = 0; i < batch.count(); i++) {
                if (batch.dropReason(i) == DropReason.UNDERLAY_TOO_BIG) {
                    mtus.rejected(batch.peerHigh(i), batch.peerLow(i));
                }
            }
        }
    }

    private void encapsulate(int i, long fromMac, Route.Remote remote, ForwardingTable.Network network) {
        long mac = remote.mac(PacketRoute.destinationLow(batch, i));
        VxlanEncap.encap(batch, i, network.vni().value(), fromMac, mac);
        batch.setPeer(i, remote.vtep().high(), remote.vtep().low());
    }

    /** Sends data-path probes to other nodes. Must be called between two batches. */
    public void sendProbes(IpAddress own, List<ProbeStage.Probe> probes) {
        egress.clear(batch);
        for (ProbeStage.Probe probe : probes) {
            if (batch.isFull()) {
                flush();
                egress.clear(batch);
            }
            int port = FIRST_PROBE_PORT + probe.round() % PROBE_PORTS;
            int index = ProbeFrame.ask(batch, own, port, probe.number(), probe.discriminator(), probe.to());
            ProbeFrame.pad(batch, index, own.isIpv4(), probe.size());
            egress.toUnderlayUnencrypted(index);
        }
        flush();
    }

    /**
     * Delivers an asynchronous DNS response, if the querying endpoint is still attached. Must be called between two
     * batches.
     */
    public void sendDnsResponse(GatewayDns.DeferredResponse answer, ForwardingTable table) {
        IpAddress client = answer.client();
        if (table.route(answer.vni(), client.high(), client.low()) instanceof Route.Local own) {
            egress.clear(batch);
            int index = answer.packet().applyAsInt(batch);
            if (index >= 0) {
                egress.toDevice(index, own);
                flush();
            }
        }
    }

    private void expireHeld(long nowNanos) {
        for (int expired = esp.held().expire(nowNanos); expired > 0; expired--) {
            counters.drop(DropReason.NO_SECURITY_ASSOCIATION);
        }
    }

    private void forward(
            int i,
            PacketDevice device,
            ForwardingTable.Network network,
            ForwardingTable table,
            @Nullable PacketTrace trace,
            long nowNanos) {
        int vni = network.vni().value();
        Route from = PacketRoute.ofSource(batch, i, vni, table);
        boolean isExternalSource = from == null;
        if (isExternalSource) {
            from = externalSourceRoute(i, vni, table, device);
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
        if (!hasServices || balance(i, own, vni, trace, nowNanos)) {
            route(i, own, isExternalSource, network, table, trace, nowNanos);
        }
    }

    private void route(
            int i,
            Route.Local own,
            boolean isExternalSource,
            ForwardingTable.Network network,
            ForwardingTable table,
            @Nullable PacketTrace trace,
            long nowNanos) {
        int vni = network.vni().value();
        Route route = PacketRoute.ofDestination(batch, i, vni, table);
        if (route == null && hasServices) {
            route = toClient(i, vni, table, nowNanos);
        }
        if (route == null) {
            if (moveReply(i, vni, table, trace, nowNanos) || gateway.interceptsDns(i, own, network, nowNanos)) {
                return;
            }
            route = services.clients().isToSubnet(batch, i, vni)
                    ? null
                    : PacketRoute.defaultRoute(batch, i, vni, table);
        }
        if (trace != null) {
            trace.routed(i, vni, route);
        }
        switch (route) {
            case null -> dropUnrouted(i, own, vni, nowNanos);
            case Route.Drop drop -> batch.drop(i, drop.reason());
            case Route.Gateway _ -> {
                if (fits(i, own, network, nowNanos)) {
                    gateway.answer(i, own, network, nowNanos);
                }
            }
            case Route.Local local -> {
                boolean isFromIngress = isExternalSource
                        && hasServices
                        && own.equals(services.clients().ingress(vni));
                if (isFromIngress && !services.clients().isFromIngress(batch, i, vni, isRewritten, nowNanos)) {
                    refuseClient(i, own, vni, nowNanos);
                } else if (hasIsolation && services.isolation().blocksDestination(batch, i, vni)) {
                    batch.drop(i, DropReason.ISOLATED);
                } else if ((!hasRules || policy.passes(i, own, local, vni, table, trace, nowNanos))
                        && fits(i, own, network, nowNanos)) {
                    egress.toDevice(i, local);
                }
            }
            case Route.Remote remote -> {
                if (!hasRules || policy.passes(i, own, remote, vni, table, trace, nowNanos)) {
                    forwardToRemote(i, own, remote, network, nowNanos);
                }
            }
        }
    }

    /** Sends a UDP reply through the network that its request came from, if that is another one, and returns whether it is. */
    private boolean moveReply(int i, int vni, ForwardingTable table, @Nullable PacketTrace trace, long nowNanos) {
        WorkloadNetworks.Sibling called = isMoved ? null : services.clients().calledAddress(batch, i, vni, nowNanos);
        ForwardingTable.Network other =
                called == null ? null : table.network(called.network().value());
        if (called == null
                || other == null
                || !(table.route(
                                other.vni().value(),
                                called.address().high(),
                                called.address().low())
                        instanceof Route.Local own)) {
            return false;
        }
        UdpSource.rewrite(batch, i, called.address());
        FlowHash.renew(batch, i);
        selectStages(other.vni().value());
        isMoved = true;
        try {
            forward(i, own.device().queue(worker), other, table, trace, nowNanos);
        } finally {
            isMoved = false;
            selectStages(vni);
        }
        return true;
    }

    /** Drops a packet without a route, or replaces it with an ICMP error. The sockets of an in-memory endpoint time out themselves. */
    private void dropUnrouted(int i, Route.Local own, int vni, long nowNanos) {
        if (own.device().descriptor() != PacketDevice.NO_DESCRIPTOR
                && !(hasServices && isRewritten)
                && unrouted.isOverdue(vni, batch.flow(i), nowNanos)
                && icmpErrors.allows(nowNanos)
                && UnreachableAnswer.answerHostUnreachable(batch, i)) {
            counters.drop(DropReason.UNKNOWN_DESTINATION); // The packet's buffer now holds the error.
            recorder.refused(DropReason.UNKNOWN_DESTINATION);
            egress.toDevice(i, own);
        } else {
            batch.drop(i, DropReason.UNKNOWN_DESTINATION);
        }
    }

    private void forwardToRemote(
            int i, Route.Local own, Route.Remote remote, ForwardingTable.Network network, long nowNanos) {
        peerMtus.select(remote.vtep(), network);
        int accepted = peerMtus.accepted(batch, i);
        if (!fits(i, own, network, accepted, peerMtus.tcpMtu(), nowNanos)) {
            return;
        }
        boolean needsFragments = accepted > peerMtus.mtu() && Segmenter.largest(batch, i) > peerMtus.mtu();
        long fromMac = IdentityMacs.source(batch, i, own, remote.announcedMac());
        if (egress.toBulkLink(batch, i, fromMac, remote, network)) {
            return;
        }
        encapsulate(i, fromMac, remote, network);
        if (needsFragments) {
            fragments.split(batch, i, peerMtus.mtu());
        }
        if (!batch.isDropped(i)) {
            egress.toUnderlay(batch, i, network, nowNanos);
        }
    }

    /** Drops a client's packet that a local backend may not receive, or replaces it with a RST. */
    private void refuseClient(int i, Route.Local ingress, int vni, long nowNanos) {
        if (!services.clients().isRefused()) {
            batch.drop(i, DropReason.SPOOFED_SOURCE);
            return;
        }
        counters.drop(DropReason.SPOOFED_SOURCE);
        recorder.refused(DropReason.SPOOFED_SOURCE);
        SynReset.answer(batch, i);
        services.inbound(batch, i, vni, nowNanos); // The ingress endpoint expects the RST from the virtual IP.
        egress.toDevice(i, ingress);
    }

    /**
     * Returns the route to the egress gateway or the ingress endpoint. These are the only local devices that may send
     * packets with a source address outside the network.
     */
    private @Nullable Route externalSourceRoute(int i, int vni, ForwardingTable table, PacketDevice device) {
        Route gateway = PacketRoute.defaultRoute(batch, i, vni, table);
        boolean isGateway =
                gateway instanceof Route.Local there && isSame(there.device().queue(worker), device);
        if (!isGateway) {
            return services.clients().ingress(vni);
        }
        recorder.fromGateway();
        return gateway;
    }

    /**
     * Returns the route to an external client. If the load balancer rewrote the packet as a service reply, returns the
     * route to this node's ingress endpoint. Otherwise, looks up the route in the client flow table.
     */
    private @Nullable Route toClient(int i, int vni, ForwardingTable table, long nowNanos) {
        return isRewritten
                ? services.clients().ingress(vni)
                : services.clients().toClient(batch, i, vni, table, nowNanos);
    }

    /**
     * Runs the packet through the load balancer. Returns false if the packet was dropped, queued or replaced with a
     * reply.
     */
    private boolean balance(int i, Route.Local own, int vni, @Nullable PacketTrace trace, long nowNanos) {
        isRewritten = false;
        if (services.clients().isToRemoteIngress(batch, i, vni, nowNanos)) {
            return true;
        }
        return switch (services.outbound(batch, i, vni, nowNanos)) {
            case PASSED -> true;
            case REWRITTEN -> {
                isRewritten = true;
                // Recompute the flow hash, so that it matches the hash that the other node computes for the replies.
                FlowHash.renew(batch, i);
                recorder.balanced(batch, i);
                if (trace != null) {
                    trace.balanced(batch, i);
                }
                yield true;
            }
            case ANSWERED -> {
                recorder.refused(DropReason.SERVICE_UNAVAILABLE);
                egress.toDevice(i, own);
                yield false;
            }
            case DROPPED -> {
                if (services.isHeld()) {
                    egress.awaitFirst(i);
                }
                yield false;
            }
        };
    }

    private boolean fits(int i, Route.Local own, ForwardingTable.Network network, long nowNanos) {
        return fits(i, own, network, network.mtu(), network.mtu(), nowNanos);
    }

    /**
     * Returns whether the packet fits the MTU. An oversized packet is dropped, or replaced with an ICMP error for its
     * sender.
     */
    private boolean fits(int i, Route.Local own, ForwardingTable.Network network, int mtu, int tcpMtu, long nowNanos) {
        if (Segmenter.largest(batch, i) <= mtu) {
            if (MssClamp.clamp(batch, i, tcpMtu)) {
                counters.add(Counter.MSS_CLAMPED, 1);
            }
            return true;
        }
        if (icmpErrors.allows(nowNanos) && TooBigAnswer.answer(batch, i, network, mtu)) {
            // Count the original packet as dropped. Its buffer now holds the ICMP error.
            counters.drop(DropReason.TOO_BIG);
            recorder.refused(DropReason.TOO_BIG);
            counters.add(Counter.TOO_BIG_ANSWERED, 1);
            if (hasServices) {
                services.inbound(
                        // Undo the address translation: the ICMP error must quote the packet as the workload sent it.
                        batch, i, network.vni().value(), nowNanos);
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
