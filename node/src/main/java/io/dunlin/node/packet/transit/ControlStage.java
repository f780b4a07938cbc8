package io.dunlin.node.packet.transit;

import io.dunlin.node.packet.routes.ControlListener;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PathTable;
import io.dunlin.node.packet.routes.PeerPath;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * The stage that copies control frames and dial-back tokens to the {@link ControlListener}. It never replies, so it
 * cannot be used for reflection.
 *
 * <p>The frames are not authenticated yet, so their rate is limited. A member is recognized by its link, its ticket,
 * or the address and port of its path, and has a budget of its own. A flood from other addresses or ports, such as a
 * workload's, can therefore delay new paths but cannot make established ones fail. Confined to the worker's thread.
 */
final class ControlStage {
    /** The burst of one member, in frames. A relay delivers the frames of many peers, so the limit is generous. */
    static final int MEMBER_BURST = 1024;

    /** The burst of one unknown address, in frames. */
    static final int UNKNOWN_BURST = 256;

    /** The burst of all unknown addresses together, in frames. */
    static final int ALL_UNKNOWN_BURST = 1024;

    private static final int MEMBER_RATE = 5000;
    private static final int UNKNOWN_RATE = 1000;
    private static final int ALL_UNKNOWN_RATE = 4000;
    private static final int BUCKETS = 256;

    private final PathTable table;
    private final Counters counters;
    private final FrameLimit members = memberLimit();
    private final FrameLimit unknownSources = new FrameLimit(BUCKETS, UNKNOWN_RATE, UNKNOWN_BURST);
    private final FrameLimit allUnknownSources = new FrameLimit(1, ALL_UNKNOWN_RATE, ALL_UNKNOWN_BURST);

    ControlStage(PathTable table, Counters counters) {
        this.table = table;
        this.counters = counters;
    }

    /** Returns a new limit for sources that are node IDs. */
    static FrameLimit memberLimit() {
        return new FrameLimit(BUCKETS, MEMBER_RATE, MEMBER_BURST);
    }

    /**
     * Delivers or drops a control frame.
     *
     * @param relay the relay whose header has been stripped from the frame, or null
     */
    void frame(PacketBatch batch, int index, Origin origin, @Nullable PeerPath relay, long nowNanos) {
        ControlListener listener = admit(batch, index, origin, relay, nowNanos);
        if (listener != null) {
            NextHop from = origin == Origin.LINK
                    ? new NextHop.OverLink(batch.peerLow(index))
                    : new NextHop.Udp(
                            new IpAddress(batch.peerHigh(index), batch.peerLow(index)), batch.sourcePort(index));
            byte[] frame = batch.memory().toArray(batch.start(index), batch.length(index));
            listener.frame(from, relay == null ? 0 : relay.node(), frame);
        }
    }

    /** Delivers or drops a dial-back datagram. One that came over a link would prove nothing about the UDP port. */
    void dialBack(PacketBatch batch, int index, Origin origin, long nowNanos) {
        if (batch.length(index) != PathFrame.DIAL_BACK_LENGTH || origin == Origin.LINK) {
            batch.drop(index, DropReason.PATH_FRAME_MALFORMED);
            return;
        }
        ControlListener listener = admit(batch, index, origin, null, nowNanos);
        if (listener != null) {
            listener.dialBack(batch.memory().toArray(batch.start(index) + 1, ControlListener.TOKEN_LENGTH));
        }
    }

    /** Returns the listener to pass the frame to, or null if the frame was dropped or there is no listener. */
    private @Nullable ControlListener admit(
            PacketBatch batch, int index, Origin origin, @Nullable PeerPath relay, long nowNanos) {
        if (origin != Origin.LINK && batch.sourcePort(index) == 0) {
            batch.drop(index, DropReason.PATH_FRAME_MALFORMED);
            return null;
        }
        if (!isWithinLimit(batch, index, origin, relay, nowNanos)) {
            batch.drop(index, DropReason.CONTROL_RATE_LIMIT);
            return null;
        }
        counters.add(Counter.CONTROL_FRAMES_RECEIVED, 1);
        return table.controlListener();
    }

    private boolean isWithinLimit(
            PacketBatch batch, int index, Origin origin, @Nullable PeerPath relay, long nowNanos) {
        long high = batch.peerHigh(index);
        long low = batch.peerLow(index);
        int bytes = batch.length(index);
        if (origin == Origin.LINK) {
            return members.allows(low, bytes, nowNanos);
        }
        PeerPath member = relay != null ? relay : table.snapshot().ofAddress(high, low, batch.sourcePort(index));
        if (member != null) {
            return members.allows(member.node(), bytes, nowNanos);
        }
        // An IPv6 host chooses its addresses freely within a /64 prefix.
        return unknownSources.allows(high == 0 ? low : high, bytes, nowNanos)
                && allUnknownSources.allows(0, bytes, nowNanos);
    }
}
