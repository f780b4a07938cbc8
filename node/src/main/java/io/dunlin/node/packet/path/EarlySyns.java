package io.dunlin.node.packet.path;

import io.dunlin.common.pacing.FairSlots;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.EthernetHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.VxlanHeader;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies of the TCP SYNs that were dropped because their source is not known to be behind the VTEP that sent them. The
 * first SYN of a new endpoint often overtakes the gossip about it, and TCP would repeat it only after a second. A copy
 * is replayed as soon as the forwarding table has its source, and then passes all checks like any retransmission.
 *
 * <p>The newest copy replaces the oldest of the network that holds the most, so a flood of SYNs only brings back TCP's own
 * delay, and only in its network. Confined to the worker's thread. Allocates only for the rate-limited reports.
 */
public final class EarlySyns implements Pollable {
    static final int CAPACITY = 64;

    /** After this time, the sender has retransmitted the SYN (RFC 6298 section 2.1). */
    static final long MAX_AGE_NANOS = 1_000_000_000;

    /** The minimum time between two reports, which bounds the gossip that forged packets can cause. */
    static final long REPORT_INTERVAL_NANOS = 20_000_000;

    private static final int IP = VxlanHeader.LENGTH + EthernetHeader.LENGTH;

    /** The space for one frame. It fits an IPv6 SYN with the longest TCP options. */
    private static final int SLOT_SIZE = 128;

    private final Supplier<ForwardingTable> routes;
    private final Consumer<IpAddress> senders;
    private final Memory frames = Memory.of(new byte[CAPACITY * SLOT_SIZE]);
    private final FairSlots slots = new FairSlots(CAPACITY, CAPACITY, MAX_AGE_NANOS);

    // One entry for each slot.
    private final int[] length = new int[CAPACITY];
    private final long[] peerHigh = new long[CAPACITY];
    private final long[] peerLow = new long[CAPACITY];
    private final boolean[] isDecrypted = new boolean[CAPACITY];

    /** A table that has none of the sources, or null if there are no copies. */
    private volatile @Nullable ForwardingTable checked;

    private volatile Signal worker = () -> {};

    private boolean hasReported;
    private long reportNanos;

    /**
     * Creates an empty buffer.
     *
     * @param routes returns the current forwarding table
     * @param senders receives the VTEPs whose announcements seem to be missing, and must not block
     */
    public EarlySyns(Supplier<ForwardingTable> routes, Consumer<IpAddress> senders) {
        this.routes = routes;
        this.senders = senders;
    }

    /**
     * Copies a dropped packet if it is a SYN.
     *
     * @param frame the offset of the packet's VXLAN header in the batch
     * @param table the table that did not have the packet's source
     */
    void offer(PacketBatch batch, int index, int frame, ForwardingTable table, long nowNanos) {
        int bytes = batch.start(index) + batch.length(index) - frame;
        if (bytes > SLOT_SIZE || !isSyn(batch.memory(), frame, bytes)) {
            return;
        }
        int slot = slots.add(VxlanHeader.vni(batch.memory(), frame), nowNanos);
        batch.memory().copyTo(frames, frame, slot * SLOT_SIZE, bytes);
        length[slot] = bytes;
        peerHigh[slot] = batch.peerHigh(index);
        peerLow[slot] = batch.peerLow(index);
        isDecrypted[slot] = batch.isOpened(index);
        if (checked == null) {
            checked = table;
            worker.raise(); // An application thread may be running this duty, while the worker has seen a newer table.
        }
        if (!hasReported || nowNanos - reportNanos >= REPORT_INTERVAL_NANOS) {
            hasReported = true;
            reportNanos = nowNanos;
            senders.accept(new IpAddress(batch.peerHigh(index), batch.peerLow(index)));
        }
    }

    /** The frame may not have been validated yet, so only its length is trusted. */
    private static boolean isSyn(Memory memory, int frame, int bytes) {
        if (bytes < IP + Ipv4Header.LENGTH + TcpHeader.LENGTH) {
            return false;
        }
        int ip = frame + IP;
        boolean isIpv4 = IpHeader.version(memory, ip) == 4;
        int protocol = isIpv4 ? Ipv4Header.protocol(memory, ip) : Ipv6Header.nextHeader(memory, ip);
        int tcp = ip + (isIpv4 ? Ipv4Header.headerLength(memory, ip) : Ipv6Header.LENGTH);
        return protocol == IpProtocol.TCP
                && tcp + TcpHeader.LENGTH <= frame + bytes
                && (TcpHeader.flags(memory, tcp) & (TcpHeader.FLAG_SYN | TcpHeader.FLAG_ACK)) == TcpHeader.FLAG_SYN;
    }

    /** Moves the copies whose source the table has into an empty batch, and discards the expired ones. */
    void drainTo(PacketBatch batch, ForwardingTable table, long nowNanos) {
        boolean hasCopies = false;
        for (int slot = 0; slot < CAPACITY; slot++) {
            if (!slots.isLive(slot, nowNanos)) {
                slots.free(slot);
            } else if (!hasSource(table, slot)) {
                hasCopies = true;
            } else if (batch.isFull()) {
                return; // The buffer stays ready.
            } else {
                move(slot, batch);
            }
        }
        checked = hasCopies ? table : null;
    }

    private boolean hasSource(ForwardingTable table, int slot) {
        int frame = slot * SLOT_SIZE;
        Route source = table.route(
                VxlanHeader.vni(frames, frame),
                IpHeader.sourceHigh(frames, frame + IP),
                IpHeader.sourceLow(frames, frame + IP));
        return source instanceof Route.Remote from
                && from.vtep().high() == peerHigh[slot]
                && from.vtep().low() == peerLow[slot]
                && IdentityMacs.isFrom(from, EthernetHeader.source(frames, frame + VxlanHeader.LENGTH));
    }

    private void move(int slot, PacketBatch batch) {
        frames.copyTo(batch.memory(), slot * SLOT_SIZE, batch.nextStart(), length[slot]);
        int index = batch.append(length[slot]);
        batch.setPeer(index, peerHigh[slot], peerLow[slot]);
        if (isDecrypted[slot]) {
            batch.setOpened(index);
        }
        slots.free(slot);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Each change publishes a new table.
    public boolean isReady() {
        ForwardingTable known = checked;
        return known != null && known != routes.get();
    }

    @Override
    public int descriptor() {
        return NO_DESCRIPTOR;
    }

    @Override
    public void signalTo(Signal signal) {
        worker = signal; // The node also wakes the worker after it has published a forwarding table.
    }
}
