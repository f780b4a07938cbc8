package io.dunlin.node.packet.path;

import io.dunlin.node.state.multicast.GroupAddress;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.node.state.multicast.Receivers;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.internal.PacketRoute;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Memory;
import org.jspecify.annotations.Nullable;

/**
 * Copies multicast and broadcast packets for their receivers. The copies go into a batch of their own, which is sent
 * whenever it is full. A copy for a VTEP is an ordinary VXLAN packet with the group's MAC address, so {@link Egress}
 * encrypts and relays it like any other.
 *
 * <p>Confined to the worker's thread. Allocates only for a trace, and when it first sees a network with a larger MTU than before.
 */
final class GroupCopies {
    private static final int SLOTS = 64;
    private static final int CAPACITY = SLOTS + PacketBatch.MAX_SEGMENTS;

    /** The initial size of a slot, which is enough for the networks of an Ethernet underlay. */
    private static final int USUAL_MTU = 1500;

    /** The maximum number of packets that are copied together. */
    private static final int MAX_RUN = SLOTS;

    private final ServiceStage services;
    private final Egress egress;
    private final PeerMtus mtus;
    private final Counters counters;
    private final Ipv4Fragments ipv4Fragments = new Ipv4Fragments();
    private final Ipv6Fragments ipv6Fragments = new Ipv6Fragments();
    private PacketBatch copies = new PacketBatch(SLOTS, USUAL_MTU, CAPACITY);

    // The batch that is being processed.
    private PacketBatch batch = copies;
    private ForwardingTable table = ForwardingTable.empty();
    private @Nullable PacketTrace trace;
    private long nowNanos;

    // The current run: packets that have the same sender and receivers, and wait to be copied.
    private final int[] run = new int[MAX_RUN];

    /** The number of local members that each packet of the run has been copied for. */
    private final int[] delivered = new int[MAX_RUN];

    private int runLength;
    private ForwardingTable.@Nullable Network network;
    private @Nullable Receivers receivers;
    private @Nullable GroupMember sender;

    /** Creates the copier of a path, with a last stage of its own that sends like the path's {@code egress}. */
    GroupCopies(ServiceStage services, Egress egress, PeerMtus mtus, Counters counters) {
        this.services = services;
        this.egress = egress.sibling(CAPACITY);
        this.mtus = mtus;
        this.counters = counters;
    }

    /** Starts a batch, and forgets whatever a failure kept from being sent. */
    void begin(PacketBatch batch, ForwardingTable table, @Nullable PacketTrace trace, long nowNanos) {
        this.batch = batch;
        this.table = table;
        this.trace = trace;
        this.nowNanos = nowNanos;
        runLength = 0;
        egress.clear(copies);
    }

    /**
     * Queues a valid packet that fits the network's MTU.
     *
     * @param sender the local endpoint that sent the packet, or null if it came from the underlay
     */
    @SuppressWarnings("ReferenceEquality") // a group's receivers are one object until they change
    void add(int index, ForwardingTable.Network network, Receivers receivers, @Nullable GroupMember sender) {
        if (receivers != this.receivers || runLength == MAX_RUN) {
            copyRun();
        }
        this.network = network;
        this.receivers = receivers;
        this.sender = sender;
        if (batch.isSuperPacket(index)) {
            Segmenter.cut(batch, index, 0);
        } else {
            Segmenter.completeChecksum(batch, index);
        }
        delivered[runLength] = 0;
        run[runLength++] = index;
    }

    /** Sends the copies of all queued packets. */
    void finish() {
        copyRun();
        flush();
    }

    /** Sends a small packet to an endpoint at once. */
    void deliver(GroupMember member, byte[] packet) {
        egress.clear(copies);
        copies.memory().put(copies.nextStart(), packet);
        egress.toDevice(copies.append(packet.length), member.route());
        flush();
    }

    private void copyRun() {
        if (runLength == 0 || network == null || receivers == null) {
            return;
        }
        if (network.mtu() > copies.room()) {
            flush();
            copies = new PacketBatch(SLOTS, network.mtu(), CAPACITY);
        }
        for (int m = 0; m < receivers.members(); m++) {
            GroupMember member = receivers.member(m);
            // The sender's own stack loops the packet back, if the socket asks for that.
            for (int r = 0; r < runLength && !member.equals(sender); r++) {
                delivered[r] += copyToMember(run[r], member, network.vni().value()) ? 1 : 0;
            }
        }
        int vteps = 0;
        for (int v = 0; v < receivers.vteps() && sender != null; v++) {
            IpAddress vtep = receivers.vtep(v);
            // Any node can announce a group. Only one with an accepted endpoint in the network may receive it.
            if (table.isVtep(network.vni().value(), vtep.high(), vtep.low())) {
                vteps++;
                mtus.select(vtep, network);
                for (int r = 0; r < runLength; r++) {
                    copyToVtep(run[r], vtep, network);
                }
            }
        }
        for (int r = 0; r < runLength && trace != null; r++) {
            trace.copied(run[r], delivered[r], vteps);
        }
        runLength = 0;
    }

    /** Copies a packet for a local member, and returns false if the member cannot or may not receive it. */
    private boolean copyToMember(int index, GroupMember member, int vni) {
        IpAddress address = member.address(isIpv4(index));
        if (address == null) {
            return false;
        }
        if (services.isolation().contains(vni, address.high(), address.low())) {
            counters.drop(DropReason.ISOLATED);
            return false;
        }
        if (!services.policy().admitsCopy(batch, index, vni, address.high(), address.low(), nowNanos)) {
            if (trace != null) {
                trace.checked(index, "no rule allows a copy for " + member);
            }
            return false;
        }
        for (int k = 0; k < batch.segments(index); k++) {
            egress.toDevice(copy(index, k), member.route());
        }
        return true;
    }

    private void copyToVtep(int index, IpAddress vtep, ForwardingTable.Network network) {
        long high = IpHeader.destinationHigh(batch.memory(), batch.start(index));
        long low = IpHeader.destinationLow(batch.memory(), batch.start(index));
        long to = GroupAddress.isMulticast(high, low) ? GroupAddress.mac(high, low) : MacAddress.BROADCAST.bits();
        long from = PacketRoute.ofSource(batch, index, network.vni().value(), table) instanceof Route.Local own
                ? own.mac()
                : MacAddress.ofEndpoint(PacketRoute.sourceLow(batch, index));
        for (int k = 0; k < batch.segments(index); k++) {
            int copy = copy(index, k);
            boolean needsFragments = copies.length(copy) > mtus.mtu();
            VxlanEncap.encap(copies, copy, network.vni().value(), from, to);
            copies.setPeer(copy, vtep.high(), vtep.low());
            if (needsFragments && isIpv4(index)) {
                ipv4Fragments.split(copies, copy, mtus.mtu());
            } else if (needsFragments) {
                ipv6Fragments.split(copies, copy, mtus.mtu());
            }
            if (!copies.isDropped(copy)) {
                egress.toUnderlay(copies, copy, network, nowNanos);
            }
        }
    }

    /** Copies segment {@code k} of a packet, and returns the index of the copy. */
    private int copy(int index, int k) {
        if (copies.isFull()) {
            flush();
        }
        Memory memory = batch.memory();
        int at = copies.nextStart();
        int length = batch.length(index);
        if (batch.isCut(index)) {
            int headers = batch.headLength(index);
            length = headers + batch.bodyLength(index, k);
            memory.copyTo(copies.memory(), batch.head(index, k), at, headers);
            memory.copyTo(copies.memory(), batch.body(index, k), at + headers, length - headers);
        } else {
            memory.copyTo(copies.memory(), batch.start(index), at, length);
        }
        int copy = copies.append(length);
        int transport = batch.transport(index);
        copies.setTransport(
                copy,
                batch.protocol(index),
                transport == PacketBatch.NO_TRANSPORT ? transport : at + transport - batch.start(index));
        copies.setFlow(copy, batch.flow(index));
        counters.add(Counter.MULTICAST_COPIES, 1);
        return copy;
    }

    private boolean isIpv4(int index) {
        return IpHeader.version(batch.memory(), batch.start(index)) == 4;
    }

    private void flush() {
        egress.flush(copies);
        for (int i = 0; i < copies.count() && egress.hadTooBig(); i++) {
            if (copies.dropReason(i) == DropReason.UNDERLAY_TOO_BIG) {
                mtus.rejected(copies.peerHigh(i), copies.peerLow(i));
            }
        }
        egress.clear(copies);
    }
}
