package io.dunlin.node.packet.path;

import io.dunlin.lb.FlowSweep;
import io.dunlin.lb.Redispatcher;
import io.dunlin.node.edge.dns.GatewayDns;
import io.dunlin.node.packet.bulk.BulkLinks;
import io.dunlin.node.packet.bulk.Invitation;
import io.dunlin.node.packet.capture.Tap;
import io.dunlin.node.packet.flows.FlowRecorder;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.node.state.services.Isolation;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.internal.MssClamp;
import io.dunlin.vxlan.internal.ProbeFrame;
import io.dunlin.vxlan.internal.TooBigAnswer;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The path of a packet from a workload to the network. Each stage processes a batch:
 * <ol>
 *   <li>{@link PacketDevice#receive} reads IP packets from the endpoint's device.
 *   <li>{@link IpCheck} validates each packet, and {@link Segmenter#check} verifies that a GSO packet can be segmented.
 *   <li>{@link OutboundRouter} checks that the source address belongs to the endpoint, and runs the stages up to
 *       {@link PathEgress}.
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
 *   <li>{@link PathEgress} takes the packets for peers that are not reached directly. It has them encrypted in any
 *       network, and sends them through a punched hole, a relay or a link.
 *   <li>{@link FlowRecorder} records the packets that start or answer a call, with their verdict.
 *   <li>{@link MulticastStage} copies multicast and broadcast packets, in networks with that option.
 *   <li>{@link EspRuns} encrypts the other packets of encrypted networks, peer by peer, and bundles small ones. A packet
 *       without a key waits in {@link HeldPackets}.
 *   <li>{@link Egress} sends the packet to the underlay, or to a local device if it is for a local endpoint or is the
 *       node's own reply.
 *   <li>{@link StandInSocket} replaces the stand-in address of a node on a free port with its address and port.
 * </ol>
 *
 * <p>The stages before the encryption take one device's packets at a time. The rest can take {@linkplain #gather those of many}.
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
    private final EspContexts esp;
    private final ServiceStage services;
    private final Egress egress;
    private final PolicyFilter policy;
    private final FlowRecorder recorder;
    private final Counters counters;
    private final PeerMtus peerMtus;
    private final OutboundRouter router;
    private final Senders senders;

    /** Null until the node has a multicast network. */
    private @Nullable MulticastStage multicast;

    /** The packet capture, or null while there is none. */
    private @Nullable Tap tap;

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
        this.esp = esp;
        this.services = services;
        this.counters = counters;
        this.senders = new Senders(batch);
        this.peerMtus = new PeerMtus(mtus, transit, underlay.localAddress().getAddress() instanceof Inet4Address);
        this.egress = new Egress(worker, underlay, transit, new EspOutbound(esp, counters), counters, batch.capacity());
        this.recorder = services.recorder();
        this.policy = new PolicyFilter(batch, services, egress);
        var gateway = new GatewayStage(batch, egress, counters, recorder, names);
        this.router = new OutboundRouter(new OutboundRouter.Stages(
                batch, worker, services, policy, gateway, peerMtus, egress, counters, icmpErrors));
    }

    /**
     * Processes one batch from the device through all stages, after sending any gathered packets.
     *
     * @param vni the network that the device's endpoint is attached to
     * @return the number of packets received
     * @throws IOException if the device no longer exists
     */
    public int run(PacketDevice device, int vni, ForwardingTable table, @Nullable PacketTrace trace, long nowNanos)
            throws IOException {
        sendGathered(table, nowNanos);
        int received = read(device, vni, table, trace, nowNanos);
        send(table, trace, nowNanos);
        return received;
    }

    /**
     * Like {@link #run}, but leaves the packets in the batch unless that is full, so that other devices share its system calls.
     * Call {@link #sendGathered} before anything else uses the batch.
     */
    public int gather(PacketDevice device, int vni, ForwardingTable table, @Nullable PacketTrace trace, long nowNanos)
            throws IOException {
        if (trace != null) {
            return run(device, vni, table, trace, nowNanos); // A trace follows the batches of single devices.
        }
        int received = read(device, vni, table, null, nowNanos);
        if (batch.isFull()) {
            sendGathered(table, nowNanos);
        }
        return received;
    }

    /** Sends the packets that {@link #gather} has left in the batch, if there are any. */
    public void sendGathered(ForwardingTable table, long nowNanos) {
        send(table, null, nowNanos);
    }

    private int read(PacketDevice device, int vni, ForwardingTable table, @Nullable PacketTrace trace, long nowNanos)
            throws IOException {
        if (!senders.hasRoutedAll()) {
            senders.clear();
            egress.clear(batch);
        }
        int first = batch.count();
        int bytesBefore = batch.bytes();
        int received = device.receive(batch);
        if (received == 0) {
            return 0;
        }
        counters.add(Counter.DEVICE_RECEIVED_PACKETS, received);
        counters.add(Counter.DEVICE_RECEIVED_BYTES, batch.bytes() - bytesBefore);
        senders.add(device, first);
        if (tap != null) {
            tap.fromDevice(device, batch, first);
        }
        if (trace != null) {
            trace.received(batch, device.name());
        }
        ForwardingTable.Network network = table.network(vni);
        if (network == null) {
            for (int i = first; i < batch.count(); i++) {
                batch.drop(i, DropReason.UNKNOWN_VNI);
            }
        } else {
            router.begin(network, table, trace, nowNanos);
            forwardAll(first, device, vni, table, trace, nowNanos);
        }
        if (multicast != null) {
            multicast.outbound(batch, first, egress, device, table, trace, nowNanos);
        }
        senders.onRouted();
        return received;
    }

    private void send(ForwardingTable table, @Nullable PacketTrace trace, long nowNanos) {
        if (!senders.beginSending()) {
            return;
        }
        flush();
        senders.countSent();
        if (trace != null) {
            trace.finished(batch, egress);
        }
        policy.sendRefusals(table, nowNanos);
    }

    private void forwardAll(
            int first,
            PacketDevice device,
            int vni,
            ForwardingTable table,
            @Nullable PacketTrace trace,
            long nowNanos) {
        int known = batch.count();
        boolean isPrefetched = known - first > 1 && services.hasServices(vni) && services.isLarge();
        if (isPrefetched) {
            prefetch(first, vni);
        }
        // The batch may grow: queued out-of-order fragments are appended when their first fragment arrives.
        for (int i = first; i < batch.count(); i++) {
            if (!isPrefetched || i >= known) {
                check(i);
            }
            if (trace != null && i >= known) {
                trace.released(batch, i);
            }
            if (!batch.isDropped(i)) {
                boolean isFollowed = recorder.begin(batch, i, vni, trace != null, nowNanos);
                router.forward(i, device);
                if (isFollowed) {
                    recorder.end(batch, i, table, nowNanos);
                }
                if (trace != null) {
                    trace.decided(i, recorder.outcome());
                }
            }
        }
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

    private void check(int i) {
        IpCheck.check(batch, i);
        if (!batch.isDropped(i)) {
            Segmenter.check(batch, i);
        }
    }

    /**
     * Validates a device's packets and prefetches their flow table entries, before any packet is load-balanced.
     */
    private void prefetch(int first, int vni) {
        for (int i = first; i < batch.count(); i++) {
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
                egress.encryptToUnderlay(batch, i, EspRuns.UNKNOWN_MTU, nowNanos);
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
            if (begin(i, sweep.vni(i), table, nowNanos)) {
                router.forwardUnchecked(i);
            }
        }
        flush();
    }

    /** Sends the SYNs that move on to another backend, and the RSTs that follow. Must be called between two batches. */
    public void redispatch(Redispatcher redispatcher, ForwardingTable table, long nowNanos) {
        egress.clear(batch);
        redispatcher.run(batch, nowNanos);
        for (int i = 0; i < batch.count(); i++) {
            check(i);
            if (!begin(i, redispatcher.vni(i), table, nowNanos)) {
                continue;
            }
            if (services.isFromService(batch, i, redispatcher.vni(i))) {
                router.forwardUnchecked(i);
            } else {
                router.forwardAsClient(i);
            }
        }
        flush();
        policy.sendRefusals(table, nowNanos);
    }

    /** Prepares the router for a packet that the load balancer has generated. Drops it and returns false if its network is gone. */
    private boolean begin(int i, int vni, ForwardingTable table, long nowNanos) {
        ForwardingTable.Network network = table.network(vni);
        if (network == null) {
            batch.drop(i, DropReason.UNKNOWN_VNI);
        } else {
            router.begin(network, table, null, nowNanos);
        }
        return network != null;
    }

    /** Starts capturing packets, or stops if the tap is null. Must be called between two batches. */
    public void setTap(@Nullable Tap tap) {
        this.tap = tap;
        egress.setTap(tap);
    }

    private void flush() {
        egress.flush(batch);
        if (egress.hadTooBig() || egress.hadBundles()) {
            for (int i = 0; i < batch.count(); i++) {
                if (batch.dropReason(i) == DropReason.UNDERLAY_TOO_BIG) {
                    peerMtus.rejected(batch.peerHigh(i), batch.peerLow(i));
                } else if (!batch.isDropped(i) && !batch.isPart(i) && egress.isBundled(batch, i)) {
                    peerMtus.onSend(batch.peerHigh(i), batch.peerLow(i), batch.totalLength(i));
                }
            }
        }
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
}
