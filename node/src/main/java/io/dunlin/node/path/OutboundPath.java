package io.dunlin.node.path;

import io.dunlin.lb.FlowSweep;
import io.dunlin.lb.dns.NameStreams;
import io.dunlin.node.names.GatewayNames;
import io.dunlin.vxlan.EchoAnswer;
import io.dunlin.vxlan.FlowHash;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.InnerMtu;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.MssClamp;
import io.dunlin.vxlan.ProbeFrame;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.TooBigAnswer;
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
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A packet's way from a workload to the network, by the batch:
 *
 * <ol>
 *   <li>{@link PacketDevice#receive}: IP packets from the endpoint's device
 *   <li>{@link IpCheck}, {@link Segmenter#check}: is it a packet at all, and if a super-packet, one that can be cut
 *   <li>classify: is its source the endpoint's own
 *   <li>{@link ServiceStage}, where the network has services: is it for a VIP, or a backend's answer; then it has other addresses from here on
 *   <li>where does its destination lie ({@link ForwardingTable}); what is no address of the network goes to its gateway to the outside, if it has one
 *   <li>{@link MssClamp}, {@link TooBigAnswer}: does it fit
 *   <li>{@link EchoAnswer}, {@link GatewayNames}: what is for the gateway address becomes its answer, or is refused
 *   <li>{@link VxlanEncap}: headers in front, for what leaves the node; super-packets are cut
 *   <li>{@link EspOutbound}: for an encrypted network, each segment is sealed, or the packet held back until it can be
 *   <li>{@link Egress}: to the underlay; to a device, for another endpoint of this node or as the node's own answer
 * </ol>
 *
 * <p>Runs on the worker's thread; allocates nothing, but for names that others are asked for.
 */
public final class OutboundPath {
    /** Inner UDP ports of probes, by which the outer ones are chosen: ephemeral ones (RFC 7881), as many as sockets may have. */
    private static final int FIRST_PROBE_PORT = 49_152;

    private static final int PROBE_PORTS = 128;

    private final PacketBatch batch;
    private final int worker;
    private final EspContexts esp;
    private final ServiceStage services;
    private final Egress egress;
    private final Counters counters;
    private final IcmpErrorLimit icmpErrors;
    private final PathMtus mtus;
    private final @Nullable GatewayNames names;

    /** Whether the batch is of a network with services. */
    private boolean isServed;

    /** Whether services gave the packet other addresses. */
    private boolean isRewritten;

    /**
     * @param worker the number of the worker it runs on
     * @param mtus of the ways to other VTEPs
     * @param names null: none are answered
     */
    public OutboundPath(
            PacketBatch batch,
            int worker,
            UdpBatchSocket underlay,
            EspContexts esp,
            ServiceStage services,
            Counters counters,
            IcmpErrorLimit icmpErrors,
            PathMtus mtus,
            @Nullable GatewayNames names) {
        this.batch = batch;
        this.worker = worker;
        this.esp = esp;
        this.services = services;
        this.counters = counters;
        this.icmpErrors = icmpErrors;
        this.mtus = mtus;
        this.names = names;
        this.egress = new Egress(worker, underlay, new EspOutbound(esp, counters), counters, batch.capacity());
    }

    /**
     * Takes one batch from the device through all stages.
     *
     * @param vni the network the device's endpoint is attached to
     * @return packets received
     * @throws IOException the device is gone
     */
    public int run(PacketDevice device, int vni, ForwardingTable table, @Nullable PacketTrace trace, long nowNanos)
            throws IOException {
        batch.clear();
        int received = device.receive(batch);
        if (received == 0) {
            return 0;
        }
        counters.add(Counter.DEVICE_RECEIVED_PACKETS, received);
        counters.add(Counter.DEVICE_RECEIVED_BYTES, batch.bytes());
        if (trace != null) {
            trace.received(batch, device.name());
        }
        ForwardingTable.Network network = table.network(vni);
        isServed = services.isServed(vni);
        boolean isAnnounced = isServed && network != null && received > 1 && services.isLarge();
        if (isAnnounced) {
            announce(vni);
        }
        int known = batch.count();
        for (int i = 0; i < batch.count(); i++) { // fragments that waited for one of these come behind them
            if (network == null) {
                batch.drop(i, DropReason.UNKNOWN_VNI);
                continue;
            }
            if (!isAnnounced || i >= known) {
                check(i);
            }
            if (trace != null && i >= known) {
                trace.released(batch, i);
            }
            if (!batch.isDropped(i)) {
                forward(i, device, network, table, trace, nowNanos);
            }
        }
        flush();
        if (trace != null) {
            trace.finished(batch, egress);
        }
        return received;
    }

    private void check(int i) {
        IpCheck.check(batch, i);
        if (!batch.isDropped(i)) {
            Segmenter.check(batch, i);
        }
    }

    /** Checks the whole batch before the first of it is balanced, so that its flows are fetched from memory together. */
    private void announce(int vni) {
        for (int i = 0; i < batch.count(); i++) {
            check(i);
            if (!batch.isDropped(i)) {
                services.expectOutbound(batch, i, vni);
            }
        }
    }

    /** Seals and sends what was held back, as far as there are associations for it now, and gives up what waited too long. Between two batches. */
    public void sendHeld(long nowNanos) {
        giveUpHeld(nowNanos);
        do {
            batch.clear();
            esp.held().take(batch, esp);
            for (int i = 0; i < batch.count(); i++) {
                egress.sealToUnderlay(batch, i, nowNanos);
            }
            flush();
        } while (batch.count() > 0);
    }

    /** Goes on with the sweep, and sends the RSTs of flows that it ends, as if workloads had. Between two batches. */
    public void sendResets(FlowSweep sweep, ForwardingTable table, long nowNanos) {
        batch.clear();
        sweep.run(batch, nowNanos);
        for (int i = 0; i < batch.count(); i++) {
            ForwardingTable.Network network = table.network(sweep.vni(i));
            if (network == null) {
                batch.drop(i, DropReason.UNKNOWN_VNI);
                continue;
            }
            Route route = PacketRoute.ofDestination(batch, i, sweep.vni(i), table);
            switch (route == null ? services.clients().entrance(sweep.vni(i)) : route) {
                case Route.Local local -> egress.toDevice(i, local);
                case Route.Remote remote -> {
                    long from = MacAddress.ofEndpoint(PacketRoute.sourceLow(batch, i));
                    toRemote(i, from, remote, network, nowNanos);
                }
                case null, default -> batch.drop(i, DropReason.UNKNOWN_DESTINATION);
            }
        }
        flush();
    }

    private void flush() {
        egress.flush(batch);
        if (egress.hadTooBig()) {
            for (int i = 0; i < batch.count(); i++) {
                if (batch.dropReason(i) == DropReason.UNDERLAY_TOO_BIG) {
                    mtus.refused(batch.peerHigh(i), batch.peerLow(i));
                }
            }
        }
    }

    private void toRemote(int i, long fromMac, Route.Remote remote, ForwardingTable.Network network, long nowNanos) {
        long mac = remote.mac(PacketRoute.destinationLow(batch, i));
        VxlanEncap.encap(batch, i, network.vni().value(), fromMac, mac);
        batch.setPeer(i, remote.vtep().high(), remote.vtep().low());
        egress.toUnderlay(batch, i, network, nowNanos);
    }

    /** Asks other nodes whether the data path gets through to them. Between two batches. */
    public void ask(IpAddress own, List<ProbeStage.Question> questions) {
        batch.clear();
        for (ProbeStage.Question question : questions) {
            if (batch.isFull()) {
                flush();
                batch.clear();
            }
            int port = FIRST_PROBE_PORT + question.round() % PROBE_PORTS;
            int index = ProbeFrame.ask(batch, own, port, question.number(), question.discriminator(), question.to());
            ProbeFrame.pad(batch, index, own.isIpv4(), question.size());
            egress.toUnderlayInTheClear(index);
        }
        flush();
    }

    /** Brings an answer about names that came later to who asked, if that is still here. Between two batches. */
    public void sendLate(GatewayNames.Late answer, ForwardingTable table) {
        IpAddress asker = answer.asker();
        if (table.route(answer.vni(), asker.high(), asker.low()) instanceof Route.Local own) {
            batch.clear();
            int index = answer.packet().applyAsInt(batch);
            if (index >= 0) {
                egress.toDevice(index, own);
                flush();
            }
        }
    }

    private void giveUpHeld(long nowNanos) {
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
        boolean isOfOutside = from == null;
        if (isOfOutside) {
            from = forOutside(i, vni, table, device);
        }
        if (!(from instanceof Route.Local own) || !isSame(own.device().queue(worker), device)) {
            batch.drop(i, DropReason.SPOOFED_SOURCE);
            return;
        }
        if (isServed && !balance(i, own, vni, trace, nowNanos)) {
            return;
        }
        Route route = PacketRoute.ofDestination(batch, i, vni, table);
        if (route == null && isServed) {
            route = toClient(i, vni, table, nowNanos);
        }
        if (route == null) {
            if (names != null && names.isAsked(batch, i, vni) && answerName(i, own, names, network, nowNanos)) {
                return;
            }
            route = PacketRoute.outside(batch, i, vni, table);
        }
        if (trace != null) {
            trace.routed(i, vni, route);
        }
        switch (route) {
            case null -> batch.drop(i, DropReason.UNKNOWN_DESTINATION);
            case Route.Drop drop -> batch.drop(i, drop.reason());
            case Route.Gateway _ -> {
                if (fits(i, own, network, nowNanos)) {
                    answerForGateway(i, own, network, nowNanos);
                }
            }
            case Route.Local local -> {
                boolean isLedIn = isOfOutside
                        && isServed
                        && !isRewritten
                        && own.equals(services.clients().entrance(vni));
                if (isLedIn && !services.clients().isFromEntrance(batch, i, vni, nowNanos)) {
                    batch.drop(i, DropReason.SPOOFED_SOURCE);
                } else if (fits(i, own, network, nowNanos)) {
                    egress.toDevice(i, local);
                }
            }
            case Route.Remote remote -> {
                if (fits(i, own, network, mtuTo(remote.vtep(), network), nowNanos)) {
                    toRemote(i, own.mac(), remote, network, nowNanos);
                }
            }
        }
    }

    /** Who speaks here for addresses that nobody in the network has: the way to the outside, or the entrance of clients from there. */
    private @Nullable Route forOutside(int i, int vni, ForwardingTable table, PacketDevice device) {
        Route gateway = PacketRoute.outside(batch, i, vni, table);
        boolean isGateway =
                gateway instanceof Route.Local there && isSame(there.device().queue(worker), device);
        return isGateway ? gateway : services.clients().entrance(vni);
    }

    /** Where a client from outside is who has that address: it came in at this node if the packet was an answer of a service here, or else at another one. */
    private @Nullable Route toClient(int i, int vni, ForwardingTable table, long nowNanos) {
        return isRewritten
                ? services.clients().entrance(vni)
                : services.clients().toClient(batch, i, vni, table, nowNanos);
    }

    /** Whether the packet goes on; if not it is dropped, or has become an answer. */
    private boolean balance(int i, Route.Local own, int vni, @Nullable PacketTrace trace, long nowNanos) {
        isRewritten = false;
        return switch (services.outbound(batch, i, vni, nowNanos)) {
            case PASSED -> true;
            case REWRITTEN -> {
                isRewritten = true;
                FlowHash.renew(batch, i); // as the other node hashes the answers
                if (trace != null) {
                    trace.balanced(batch, i);
                }
                yield true;
            }
            case ANSWERED -> {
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

    private void answerForGateway(int i, Route.Local own, ForwardingTable.Network network, long nowNanos) {
        if (EchoAnswer.answer(batch, i)) {
            counters.add(Counter.ECHO_ANSWERED, 1);
            egress.toDevice(i, own);
            return;
        }
        if (names == null || !answerName(i, own, names, network, nowNanos)) {
            refuseForGateway(i, own);
        }
    }

    /** Whether the packet was about names, and was answered or is going to be. */
    private boolean answerName(
            int i, Route.Local own, GatewayNames from, ForwardingTable.Network network, long nowNanos) {
        return switch (from.answer(batch, i, own.device(), network, nowNanos)) {
            case ANSWERED -> {
                egress.toDevice(i, own);
                yield true;
            }
            case TAKEN -> {
                egress.useUp(i);
                yield true;
            }
            case NO_NAME -> false;
        };
    }

    /** Nothing else is offered at the gateway address. A TCP connection is refused, as a program would wait for it otherwise. */
    private void refuseForGateway(int i, Route.Local own) {
        if (NameStreams.refuseOtherPort(batch, i)) {
            counters.drop(DropReason.GATEWAY); // the packet; what lives on in its slot is the RST
            egress.toDevice(i, own);
        } else {
            batch.drop(i, DropReason.GATEWAY);
        }
    }

    private int mtuTo(IpAddress vtep, ForwardingTable.Network network) {
        int path = mtus.largest(vtep.high(), vtep.low());
        return path == PathMtus.WHOLE
                ? network.mtu()
                : Math.min(network.mtu(), InnerMtu.of(path, vtep.isIpv4(), network.isEncrypted()));
    }

    private boolean fits(int i, Route.Local own, ForwardingTable.Network network, long nowNanos) {
        return fits(i, own, network, network.mtu(), nowNanos);
    }

    /** Whether the packet goes on; if it is too big it is dropped, or has become the answer that says so. */
    private boolean fits(int i, Route.Local own, ForwardingTable.Network network, int mtu, long nowNanos) {
        if (Segmenter.largest(batch, i) <= mtu) {
            if (MssClamp.clamp(batch, i, mtu)) {
                counters.add(Counter.MSS_CLAMPED, 1);
            }
            return true;
        }
        if (icmpErrors.allows(nowNanos) && TooBigAnswer.answer(batch, i, network, mtu)) {
            counters.drop(DropReason.TOO_BIG); // the packet; what lives on in its slot is the answer
            counters.add(Counter.TOO_BIG_ANSWERED, 1);
            if (isServed) {
                services.inbound(
                        batch, i, network.vni().value(), nowNanos); // quotes what it sent, not what became of it
            }
            egress.toDevice(i, own);
        } else {
            batch.drop(i, DropReason.TOO_BIG);
        }
        return false;
    }

    @SuppressWarnings("ReferenceEquality") // a device is an identity
    private static boolean isSame(PacketDevice one, PacketDevice other) {
        return one == other;
    }
}
