package io.dunlin.node.packet.path;

import io.dunlin.node.packet.policy.PolicyStage;
import io.dunlin.node.packet.policy.Refusals;
import io.dunlin.node.packet.policy.Verdict;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.internal.PacketRoute;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.MacAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Connects the worker's {@link PolicyStage} to one path. It decides whose rules a packet must pass, and sends the
 * refusals. Confined to the worker's thread. Does not allocate.
 */
final class PolicyFilter {
    private final PacketBatch batch;
    private final ServiceStage services;
    private final PolicyStage stage;
    private final Egress egress;
    private boolean wasAudited;

    PolicyFilter(PacketBatch batch, ServiceStage services, Egress egress) {
        this.batch = batch;
        this.services = services;
        this.stage = services.policy();
        this.egress = egress;
    }

    /** Returns whether the network's packets must be filtered. */
    boolean covers(int vni) {
        return stage.covers(vni);
    }

    /** Notes the addresses of a local endpoint's packet. Call this before load balancing. */
    void read(int i) {
        stage.read(batch, i);
    }

    /** Returns whether the packet that was last {@linkplain #read read} may take its route. If not, it is dropped. */
    boolean passes(
            int i, Route.Local own, Route to, int vni, ForwardingTable table, @Nullable PacketTrace trace, long now) {
        if (to instanceof Route.Local local && isExempt(i, own, local, vni, table)) {
            return true;
        }
        stage.readRedirected(batch, i);
        Verdict verdict = stage.checkSender(vni, table, now);
        if (verdict != Verdict.DENIED && to instanceof Route.Local) {
            verdict = stage.checkReceiver(vni, table, now);
        }
        return apply(verdict, i, own, to, table, trace, now);
    }

    /**
     * An endpoint may always reach itself, also through a virtual IP. The egress gateway never opens a flow, so all its
     * traffic belongs to flows that endpoints opened, and needs no tracking.
     */
    private boolean isExempt(int i, Route.Local from, Route.Local to, int vni, ForwardingTable table) {
        return isSame(from, to)
                || PacketRoute.defaultRoute(batch, i, vni, table) instanceof Route.Local gateway
                        && (isSame(from, gateway) || isSame(to, gateway));
    }

    @SuppressWarnings("ReferenceEquality") // devices are compared by identity
    private static boolean isSame(Route.Local one, Route.Local other) {
        return one.device() == other.device();
    }

    /**
     * Returns whether a local endpoint may receive a packet from the underlay. If not, the packet is dropped.
     *
     * @param source the route to its source, or null if it is from an external client
     */
    boolean admits(
            int i,
            @Nullable Route source,
            Route.Local to,
            int vni,
            ForwardingTable table,
            @Nullable PacketTrace trace,
            long now) {
        wasAudited = false;
        if (!stage.covers(vni)) {
            return true;
        }
        stage.read(batch, i);
        Verdict verdict = stage.checkReceiver(vni, table, now);
        wasAudited = verdict == Verdict.AUDITED;
        Route from = source != null ? source : table.vtep(vni, batch.peerHigh(i), batch.peerLow(i));
        return apply(verdict, i, Objects.requireNonNull(from), to, table, trace, now);
    }

    /** Returns whether the last packet was {@linkplain #admits admitted} only because the rules are in audit mode. */
    boolean wasAudited() {
        return wasAudited;
    }

    private boolean apply(
            Verdict verdict,
            int i,
            Route from,
            Route to,
            ForwardingTable table,
            @Nullable PacketTrace trace,
            long now) {
        services.recorder().checked(verdict);
        if (trace != null && verdict != Verdict.UNCHECKED) {
            trace.checked(i, stage.explain(verdict, table));
        }
        if (verdict == Verdict.DENIED) {
            stage.refuse(batch, i, from, to, now);
        }
        return verdict != Verdict.DENIED;
    }

    /** Sends the answers to the packets that were denied. Call this after the batch has been sent, because it is reused. */
    void sendRefusals(ForwardingTable table, long now) {
        Refusals refusals = stage.refusals();
        while (!refusals.isEmpty()) {
            egress.clear(batch);
            while (!refusals.isEmpty() && !batch.isFull()) {
                int vni = refusals.vni();
                Route from = refusals.sender();
                Route to = refusals.receiver();
                send(refusals.moveTo(batch), from, to, vni, table, now);
            }
            egress.flush(batch);
        }
    }

    private void send(int i, Route from, Route to, int vni, ForwardingTable table, long now) {
        ForwardingTable.Network network = table.network(vni);
        if (network == null) {
            batch.drop(i, DropReason.UNKNOWN_VNI);
            return;
        }
        if (batch.isDropped(i)) {
            return;
        }
        Route routed = PacketRoute.ofDestination(batch, i, vni, table);
        if (routed == null) {
            // A RST to an external client must also end the flow that binds the client to its ingress node.
            var _ = services.clients().toClient(batch, i, vni, table, now);
        }
        Route current = routed != null ? routed : services.clients().ingress(vni);
        switch (to) {
            // After a failed batch, a refusal is sent with the next one. By then its device may have been closed.
            case Route.Local local
            when local.equals(current) -> {
                if (services.hasServices(vni)) {
                    services.inbound(batch, i, vni, now); // A client expects the refusal from the virtual IP.
                }
                egress.toDevice(i, local);
            }
            case Route.Remote remote -> {
                long mac = from instanceof Route.Local own
                        ? IdentityMacs.source(batch, i, own, remote.announcedMac())
                        : MacAddress.ofEndpoint(PacketRoute.sourceLow(batch, i));
                VxlanEncap.encap(batch, i, vni, mac, remote.mac(PacketRoute.destinationLow(batch, i)));
                batch.setPeer(i, remote.vtep().high(), remote.vtep().low());
                egress.toUnderlay(batch, i, network, now);
            }
            default -> batch.drop(i, DropReason.UNKNOWN_DESTINATION);
        }
    }
}
