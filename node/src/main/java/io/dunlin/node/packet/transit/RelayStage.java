package io.dunlin.node.packet.transit;

import io.dunlin.node.packet.routes.PacketLink;
import io.dunlin.node.packet.routes.PathSnapshot;
import io.dunlin.node.packet.routes.PathTable;
import io.dunlin.node.packet.routes.PeerPath;
import io.dunlin.node.packet.routes.RelayBudget;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import org.jspecify.annotations.Nullable;

/**
 * The stage that forwards packets between two other members. It handles a <em>run</em> at a time: consecutive
 * datagrams with the same source and relay header.
 * <ol>
 *   <li>The ticket identifies the sender, whose route must match the source address or link.
 *   <li>This node's own route to the destination gives the next hop, which may be a second relay.
 *   <li>The {@link RelayBudget} admits the pair, and as many packets as its rate allows.
 *   <li>Each header gets the next hop's ticket, and the run is sent from its receive buffers. Lengths do not change, so
 *       what arrived as one GRO packet leaves as one GSO packet.
 * </ol>
 *
 * <p>The relay keeps no state that the two ends depend on, never decrypts, never replies, and sends only to members.
 * Confined to the worker's thread. Does not allocate.
 */
final class RelayStage {
    private final PathTable table;
    private final RelayBudget budget;
    private final HopSender hops;
    private final Counters counters;

    /** Control frames are exempt from the byte rate, so that a busy relay does not look dead. This limit applies. */
    private final FrameLimit controlFrames = ControlStage.memberLimit();

    RelayStage(PathTable table, HopSender hops, Counters counters) {
        this.table = table;
        this.budget = table.relayBudget();
        this.hops = hops;
        this.counters = counters;
    }

    /**
     * Forwards or drops the run that starts with a well-formed datagram for another node.
     *
     * @return the index after the run
     */
    int forward(PacketBatch batch, int first, Origin origin, long nowNanos) {
        int end = endOfRun(batch, first);
        DropReason fault = budget.isOff() ? DropReason.RELAY_OFF : forward(batch, first, end, origin, nowNanos);
        if (fault != null) {
            drop(batch, first, end, fault);
        }
        return end;
    }

    /** Returns the index after the run. A control frame is a run by itself. */
    private static int endOfRun(PacketBatch batch, int first) {
        Memory memory = batch.memory();
        int end = first + 1;
        if (PathFrame.carriesControl(batch, first)) {
            return end;
        }
        while (end < batch.count()
                && !batch.isDropped(end)
                && batch.peerLow(end) == batch.peerLow(first)
                && batch.peerHigh(end) == batch.peerHigh(first)
                && PathFrame.isWellFormedRelayed(batch, end)
                && !PathFrame.carriesControl(batch, end)
                && memory.areEqual(batch.start(first), batch.start(end), PathFrame.RELAY_HEADER)) {
            end++;
        }
        return end;
    }

    private @Nullable DropReason forward(PacketBatch batch, int first, int end, Origin origin, long nowNanos) {
        PathSnapshot paths = table.snapshot();
        PeerPath sender = paths.ofTicket(PathFrame.ticket(batch.memory(), batch.start(first)));
        if (sender == null) {
            return DropReason.RELAY_UNKNOWN_TICKET;
        }
        if (!isFrom(sender, batch, first, origin)) {
            return DropReason.RELAY_WRONG_SOURCE;
        }
        PeerPath destination = paths.ofNode(PathFrame.destination(batch.memory(), batch.start(first)));
        int type = PathFrame.type(batch, first);
        if (destination == null || destination.node() == sender.node() || type == PathFrame.DELIVER) {
            return DropReason.RELAY_NO_ROUTE;
        }
        boolean isControl = PathFrame.carriesControl(batch, first);
        if (isControl && !controlFrames.allows(sender.node(), batch.length(first), nowNanos)) {
            return DropReason.CONTROL_RATE_LIMIT;
        }
        // A control frame takes no place, but is refused if there is none, so that the pair looks for another relay.
        if (!budget.admits(sender.node(), destination.node(), !isControl, nowNanos)) {
            return DropReason.RELAY_PAIR_LIMIT;
        }
        sender.markActive();
        destination.markActive();
        PeerPath next = destination.relay();
        boolean mayRelayAgain = next != null && type == PathFrame.FIRST_HOP && next.node() != sender.node();
        boolean followsRoute = destination.isUsable() && (next == null || mayRelayAgain);
        PacketLink link = destination.ownLink();
        if (!followsRoute && link == null) {
            return DropReason.RELAY_NO_ROUTE;
        }
        int allowed = isControl ? end : endWithinRate(batch, first, end, nowNanos);
        if (followsRoute) {
            rewrite(
                    batch,
                    first,
                    allowed,
                    next == null ? PathFrame.DELIVER : type - 1,
                    next == null ? destination : next);
            hops.send(batch, first, allowed, destination);
        } else if (link != null) {
            rewrite(batch, first, allowed, PathFrame.DELIVER, destination);
            hops.sendOverLink(batch, first, allowed, link);
        }
        count(batch, first, allowed);
        return null;
    }

    private static boolean isFrom(PeerPath sender, PacketBatch batch, int index, Origin origin) {
        return origin == Origin.LINK
                ? batch.peerLow(index) == sender.node()
                : sender.sendsFrom(batch.peerHigh(index), batch.peerLow(index));
    }

    /** Drops the packets at the end of the run that exceed the rate limit, and returns the index of the first one. */
    private int endWithinRate(PacketBatch batch, int first, int end, long nowNanos) {
        int bytes = 0;
        for (int i = first; i < end; i++) {
            bytes += batch.length(i);
        }
        int left = budget.take(bytes, nowNanos);
        if (left == bytes) {
            return end;
        }
        int allowed = first;
        while (batch.length(allowed) <= left) {
            left -= batch.length(allowed++);
        }
        budget.refund(left);
        drop(batch, allowed, end, DropReason.RELAY_RATE_LIMIT);
        return allowed;
    }

    private static void rewrite(PacketBatch batch, int from, int to, int type, PeerPath receiver) {
        long ticket = receiver.route().ticketOut();
        for (int i = from; i < to; i++) {
            PathFrame.rewriteRelayHeader(batch.memory(), batch.start(i), type, ticket);
        }
    }

    private static void drop(PacketBatch batch, int from, int to, DropReason reason) {
        for (int i = from; i < to; i++) {
            batch.drop(i, reason);
        }
    }

    private void count(PacketBatch batch, int from, int to) {
        long packets = 0;
        long bytes = 0;
        for (int i = from; i < to; i++) {
            if (!batch.isDropped(i)) {
                packets++;
                bytes += batch.length(i);
            }
        }
        counters.add(Counter.RELAYED_PACKETS, packets);
        counters.add(Counter.RELAYED_BYTES, bytes);
        counters.add(Counter.UNDERLAY_SENT_PACKETS, packets);
        counters.add(Counter.UNDERLAY_SENT_BYTES, bytes);
    }
}
