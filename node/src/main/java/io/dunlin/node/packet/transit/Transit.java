package io.dunlin.node.packet.transit;

import io.dunlin.node.packet.routes.PathSnapshot;
import io.dunlin.node.packet.routes.PathTable;
import io.dunlin.node.packet.routes.PeerPath;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;

/**
 * One worker's stages for paths that are not direct. A received {@linkplain PathFrame path frame} goes one of three
 * ways:
 * <ol>
 *   <li>With a relay header for another node, {@link RelayStage} forwards it.
 *   <li>With a relay header for this node, the header is stripped. ESP then continues on the inbound path, which
 *       authenticates it, so its ticket is not checked.
 *   <li>{@link ControlStage} passes a control frame or a dial-back token to the control plane.
 * </ol>
 *
 * <p>Confined to the worker's thread.
 */
public final class Transit {
    private final PathTable table;
    private final HopSender hops;
    private final RelayStage relay;
    private final ControlStage control;
    private final ControlSender controlSender;

    /**
     * Creates the stages of one worker.
     *
     * @param socket the worker's main socket, without any translation of stand-in addresses
     */
    public Transit(PathTable table, UdpBatchSocket socket, Counters counters) {
        this.table = table;
        this.hops = new HopSender(socket, counters);
        this.relay = new RelayStage(table, hops, counters);
        this.control = new ControlStage(table, counters);
        this.controlSender = new ControlSender(table, hops, counters);
    }

    /** Returns stages with an empty table of their own, for a data path that reaches every peer directly. */
    public static Transit unused(UdpBatchSocket socket, Counters counters) {
        return new Transit(new PathTable(0), socket, counters);
    }

    /** Returns the current routes. */
    public PathSnapshot paths() {
        return table.snapshot();
    }

    public HopSender hops() {
        return hops;
    }

    public ControlSender controlSender() {
        return controlSender;
    }

    /**
     * Processes a datagram that {@linkplain PathFrame#is is a path frame}, and any that follow with the same relay
     * header.
     *
     * @return the index after the datagrams that were forwarded, consumed or dropped; or {@code index} itself if the
     *     datagram has become an ESP packet for this node
     */
    public int receive(PacketBatch batch, int index, Origin origin, long nowNanos) {
        int type = PathFrame.type(batch, index);
        if (type == PathFrame.CONTROL) {
            control.frame(batch, index, origin, null, nowNanos);
        } else if (type == PathFrame.DIAL_BACK) {
            control.dialBack(batch, index, origin, nowNanos);
        } else if (!PathFrame.isWellFormedRelayed(batch, index)) {
            batch.drop(index, DropReason.PATH_FRAME_MALFORMED);
        } else if (PathFrame.destination(batch.memory(), batch.start(index)) != table.self()) {
            return relay.forward(batch, index, origin, nowNanos);
        } else if (PathFrame.carriesControl(batch, index)) {
            receiveRelayedControl(batch, index, origin, nowNanos);
        } else {
            batch.strip(index, PathFrame.RELAY_HEADER);
            return index;
        }
        return index + 1;
    }

    private void receiveRelayedControl(PacketBatch batch, int index, Origin origin, long nowNanos) {
        PeerPath lastRelay = table.snapshot().ofTicket(PathFrame.ticket(batch.memory(), batch.start(index)));
        if (lastRelay == null) {
            batch.drop(index, DropReason.RELAY_UNKNOWN_TICKET);
        } else {
            batch.strip(index, PathFrame.RELAY_HEADER);
            control.frame(batch, index, origin, lastRelay, nowNanos);
        }
    }
}
