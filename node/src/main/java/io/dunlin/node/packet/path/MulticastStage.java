package io.dunlin.node.packet.path;

import io.dunlin.common.pacing.FairSlots;
import io.dunlin.node.background.Limit;
import io.dunlin.node.background.Limits;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.node.state.multicast.GroupTable;
import io.dunlin.node.state.multicast.MembershipReport;
import io.dunlin.node.state.multicast.RateLimit;
import io.dunlin.node.state.multicast.Receivers;
import io.dunlin.node.state.services.Isolation;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.VxlanDecap;
import io.dunlin.vxlan.internal.PacketRoute;
import io.dunlin.vxlan.internal.PeerOffloads;
import io.dunlin.vxlan.internal.TunnelEcn;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The stage that forwards multicast and broadcast. The unicast stages drop such packets as {@link DropReason#MULTICAST}.
 * This stage then goes over the batch once more and picks them up, so unicast pays nothing for it:
 * <ol>
 *   <li>{@link IpCheck#checkMulticast} completes the validation.
 *   <li>An endpoint's IGMP and MLD reports go to the control plane. No such message is forwarded.
 *   <li>The source address is checked to belong to the endpoint or VTEP that sent the packet, and an endpoint must not
 *       be isolated.
 *   <li>The {@link GroupTable} names the receivers, and the sender's {@link RateLimit} is charged for each of them.
 *   <li>{@link GroupCopies} sends one copy to each local member whose rules allow it and, unless the packet came from the underlay, one to
 *       each VTEP that has members. Consecutive packets of one sender and group are copied together, so that each
 *       receiver gets them in one system call.
 * </ol>
 *
 * <p>Confined to the worker's thread. Allocates only for membership reports.
 */
public final class MulticastStage {
    /** The number of rate limits for the senders on other nodes. A further sender takes over the limit of another. */
    private static final int REMOTE_LIMITS = 256;

    private static final int REMOTE_LIMIT_WAYS = 4;

    /** After this time without a packet, a sender's limit has recovered and is free. */
    private static final long REMOTE_IDLE_NANOS = 1_000_000_000;

    private final GroupTable groups;
    private final BiConsumer<GroupMember, List<MembershipReport.Change>> reports;
    private final Isolation isolation;
    private final GroupCopies copies;
    private final Counters counters;
    private final Limit copyRate;
    private final Limit reportRate;
    private final RateLimit[] remoteLimits = new RateLimit[REMOTE_LIMITS];
    private final FairSlots remoteSenders = new FairSlots(REMOTE_LIMITS, REMOTE_LIMIT_WAYS, REMOTE_IDLE_NANOS);

    /**
     * The multicast state that the workers of a node share.
     *
     * @param reports receives the membership reports of local endpoints, and must not block
     */
    public record Shared(
            GroupTable groups, BiConsumer<GroupMember, List<MembershipReport.Change>> reports, Limits limits) {}

    /**
     * Creates the stage of one worker, which serves both of its paths.
     *
     * @param egress the model for the last stage that the copies pass through
     */
    MulticastStage(Shared shared, ServiceStage services, Egress egress, PeerMtus mtus, Counters counters) {
        this.groups = shared.groups();
        this.reports = shared.reports();
        this.isolation = services.isolation();
        this.counters = counters;
        Limits limits = shared.limits();
        this.copyRate = limits.of(
                "multicast copies",
                "at most " + GroupMember.COPIES_PER_SECOND
                        + " per second are made of one endpoint's packets, so further"
                        + " packets are dropped: send fewer and larger ones, or to fewer receivers");
        this.reportRate = limits.of(
                "multicast reports",
                "an endpoint may report " + GroupMember.RECORDS_PER_SECOND + " groups per second, so further joins and"
                        + " leaves wait for the next query: join and leave groups less often");
        this.copies = new GroupCopies(services, egress, mtus, counters);
        for (int i = 0; i < REMOTE_LIMITS; i++) {
            remoteLimits[i] = GroupMember.newCopyLimit();
        }
    }

    /** Forwards the multicast and broadcast packets of a device, which begin at the index {@code from}. */
    void outbound(
            PacketBatch batch,
            int from,
            Egress egress,
            PacketDevice device,
            ForwardingTable table,
            @Nullable PacketTrace trace,
            long now) {
        int first = next(batch, from);
        GroupMember sender = first < batch.count() ? groups.sender(device) : null;
        ForwardingTable.Network network =
                sender == null ? null : table.network(sender.vni().value());
        if (sender == null || network == null) {
            return;
        }
        copies.begin(batch, table, trace, now);
        for (int i = first; i < batch.count(); i = next(batch, i + 1)) {
            if (revive(batch, i, network, table)) {
                finish(batch, egress, i, send(batch, i, sender, network, now));
            }
        }
        copies.finish();
    }

    /** Delivers the multicast and broadcast packets in a batch from the underlay. */
    void inbound(
            PacketBatch batch,
            Egress egress,
            VxlanDecap decap,
            ForwardingTable table,
            @Nullable PacketTrace trace,
            long now) {
        int first = next(batch, 0);
        if (first == batch.count()) {
            return;
        }
        copies.begin(batch, table, trace, now);
        for (int i = first; i < batch.count(); i = next(batch, i + 1)) {
            ForwardingTable.Network network = decap.network(i);
            if (groups.covers(network.vni().value()) && revive(batch, i, network, table)) {
                finish(batch, egress, i, receive(batch, i, decap.sourceMac(i), network, table, now));
            }
        }
        copies.finish();
    }

    /** Delivers a packet of the node's own to an endpoint, if that is still attached. Call it between two batches. */
    public void deliver(GroupMember member, byte[] packet) {
        if (member.equals(groups.sender(member.route().device().queue(0)))) {
            copies.deliver(member, packet);
        }
    }

    /** Returns the index of the next packet for this stage, or the batch's count if there is none. */
    private static int next(PacketBatch batch, int from) {
        int i = from;
        while (i < batch.count() && batch.dropReason(i) != DropReason.MULTICAST) {
            i++;
        }
        return i;
    }

    /** Takes a dropped packet back, and returns whether it is a valid packet to a group or a broadcast address. */
    private static boolean revive(PacketBatch batch, int i, ForwardingTable.Network network, ForwardingTable table) {
        batch.revive(i);
        IpCheck.checkMulticast(batch, i);
        if (batch.isDropped(i)) {
            return false;
        }
        boolean isUnicast = !IpCheck.isToGroup(batch, i)
                && !(PacketRoute.ofDestination(batch, i, network.vni().value(), table) instanceof Route.Drop);
        if (isUnicast) {
            batch.drop(i, DropReason.WRONG_MAC); // Only the Ethernet header names a group.
        } else if (batch.protocol(i) == IpProtocol.TCP || batch.protocol(i) == IpProtocol.SCTP) {
            batch.drop(i, DropReason.MARTIAN);
        }
        return !batch.isDropped(i);
    }

    private static void finish(PacketBatch batch, Egress egress, int i, @Nullable DropReason reason) {
        if (reason == null) {
            egress.consume(i);
        } else {
            batch.drop(i, reason);
        }
    }

    private @Nullable DropReason send(
            PacketBatch batch, int i, GroupMember sender, ForwardingTable.Network network, long now) {
        Segmenter.check(batch, i);
        if (batch.isDropped(i)) {
            return batch.dropReason(i);
        }
        if (MembershipReport.isGroupManagement(batch, i)) {
            return snoop(batch, i, sender, now);
        }
        IpAddress ipv6 = sender.address(false);
        if (ipv6 != null) {
            LinkLocalSource.replace(batch, i, ipv6);
        }
        Memory memory = batch.memory();
        long high = IpHeader.sourceHigh(memory, batch.start(i));
        long low = IpHeader.sourceLow(memory, batch.start(i));
        if (!sender.hasAddress(high, low)) {
            return DropReason.SPOOFED_SOURCE;
        }
        if (isolation.contains(network.vni().value(), high, low)) {
            return DropReason.ISOLATED;
        }
        return copy(batch, i, sender, sender.copies(), network, now);
    }

    /** The device identifies the reporting endpoint. The source address does not, since it may be unspecified. */
    private @Nullable DropReason snoop(PacketBatch batch, int i, GroupMember sender, long now) {
        Segmenter.completeChecksum(batch, i);
        int records = MembershipReport.records(batch, i);
        if (records == MembershipReport.INVALID) {
            return DropReason.GROUP_MANAGEMENT;
        }
        if (records > GroupMember.RECORD_BURST || !sender.records().tryAcquire(Math.max(1, records), now)) {
            reportRate.refusedAt(sender.toString());
            return DropReason.MULTICAST_RATE_LIMIT;
        }
        counters.add(Counter.GROUP_REPORTS, 1);
        reports.accept(sender, MembershipReport.changes(batch, i));
        return null;
    }

    private @Nullable DropReason receive(
            PacketBatch batch,
            int i,
            long sourceMac,
            ForwardingTable.Network network,
            ForwardingTable table,
            long now) {
        if (MembershipReport.isGroupManagement(batch, i)) {
            return DropReason.GROUP_MANAGEMENT;
        }
        int vni = network.vni().value();
        if (!(PacketRoute.ofSource(batch, i, vni, table) instanceof Route.Remote from)
                || from.vtep().high() != batch.peerHigh(i)
                || from.vtep().low() != batch.peerLow(i)
                || !IdentityMacs.isFrom(from, sourceMac)) {
            return DropReason.SPOOFED_SOURCE;
        }
        TunnelEcn.decapsulate(batch, i);
        if (!batch.isDropped(i)) {
            PeerOffloads.check(batch, i, network.mtu());
        }
        if (batch.isDropped(i)) {
            return batch.dropReason(i);
        }
        // The sender's node has counted this packet once, but here it may have many receivers.
        int limit = remoteSenders.put(vni, PacketRoute.sourceLow(batch, i), now);
        return copy(batch, i, null, remoteLimits[limit], network, now);
    }

    /** Queues a packet for copying. The sender is null if the packet came from the underlay. */
    private @Nullable DropReason copy(
            PacketBatch batch,
            int i,
            @Nullable GroupMember sender,
            RateLimit limit,
            ForwardingTable.Network network,
            long now) {
        if (Segmenter.largest(batch, i) > network.mtu()) {
            return DropReason.TOO_BIG; // IPv4 forbids an ICMP error here (RFC 1122 section 3.2.2).
        }
        Memory memory = batch.memory();
        Receivers receivers = groups.receivers(
                network.vni().value(),
                IpHeader.destinationHigh(memory, batch.start(i)),
                IpHeader.destinationLow(memory, batch.start(i)));
        int count = receivers == null ? 0 : receivers.countFor(sender);
        if (receivers == null || count == 0) {
            return DropReason.NO_GROUP_MEMBERS;
        }
        int segments = batch.isSuperPacket(i) ? PacketBatch.segmentsOf(batch.length(i), batch.segmentSize(i)) : 1;
        if (!limit.tryAcquire(count * segments, now)) {
            copyRate.refusedAt(sender == null ? "an endpoint of another node" : sender.toString());
            return DropReason.MULTICAST_RATE_LIMIT;
        }
        copies.add(i, network, receivers, sender);
        return null;
    }
}
