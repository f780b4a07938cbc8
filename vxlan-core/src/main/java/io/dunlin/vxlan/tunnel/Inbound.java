package io.dunlin.vxlan.tunnel;

import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.VxlanDecap;
import io.dunlin.vxlan.internal.GroCoalescer;
import io.dunlin.vxlan.internal.NeighbourAnswer;
import io.dunlin.vxlan.internal.PacketRoute;
import io.dunlin.vxlan.internal.PeerOffloads;
import io.dunlin.vxlan.internal.TunnelEcn;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import java.io.IOException;

/** The stages of a {@link VxlanTunnel} from the underlay to its device. */
final class Inbound {
    private final PacketBatch batch;
    private final PacketDevice device;
    private final UdpBatchSocket socket;
    private final int vni;
    private final VxlanTunnel.Stage stage;
    private final VxlanDecap decap;
    private final GroCoalescer coalescer;

    /** Whether each packet has become an answer for its sender. */
    private final boolean[] isAnswer;

    Inbound(PacketBatch batch, PacketDevice device, UdpBatchSocket socket, int vni, VxlanTunnel.Stage stage) {
        this.batch = batch;
        this.device = device;
        this.socket = socket;
        this.vni = vni;
        this.stage = stage;
        this.decap = new VxlanDecap(batch.capacity());
        this.coalescer = new GroCoalescer(batch.capacity());
        this.isAnswer = new boolean[batch.capacity()];
    }

    int run(ForwardingTable table) throws IOException {
        int received = socket.receive(batch);
        coalescer.begin();
        for (int i = 0; i < received; i++) {
            isAnswer[i] = false;
            if (!batch.isDropped(i)) {
                decap.decap(batch, i, table);
            }
            if (!batch.isDropped(i)) {
                process(i, table);
            }
        }
        coalescer.finish(batch);
        send(received);
        return received;
    }

    private void process(int i, ForwardingTable table) {
        if (decap.network(i).vni().value() != vni) {
            batch.drop(i, DropReason.UNKNOWN_VNI);
        } else if (decap.isArp(i) || decap.isIpv6(i) && NeighbourAnswer.isNeighbourDiscovery(batch, i)) {
            answer(i, table);
        } else {
            IpCheck.check(batch, i);
            if (!batch.isDropped(i)) {
                TunnelEcn.decapsulate(batch, i);
            }
            if (!batch.isDropped(i)) {
                PeerOffloads.check(batch, i, decap.network(i).mtu());
            }
            if (!batch.isDropped(i)) {
                forward(i, table);
            }
        }
    }

    private void answer(int i, ForwardingTable table) {
        DropReason refusal = decap.isArp(i)
                ? NeighbourAnswer.answerArp(batch, i, table, vni, decap.sourceMac(i))
                : NeighbourAnswer.answerNeighbour(batch, i, table, vni, decap.sourceMac(i));
        if (refusal == null) {
            isAnswer[i] = true;
        } else {
            batch.drop(i, refusal);
        }
    }

    private void forward(int i, ForwardingTable table) {
        if (!(PacketRoute.ofSource(batch, i, vni, table) instanceof Route.Remote from
                && from.vtep().high() == batch.peerHigh(i)
                && from.vtep().low() == batch.peerLow(i))) {
            batch.drop(i, DropReason.SPOOFED_SOURCE);
        } else if (!(PacketRoute.ofDestination(batch, i, vni, table) instanceof Route.Local to
                && to.device().equals(device))) {
            batch.drop(i, DropReason.UNKNOWN_DESTINATION);
        } else if (decap.destinationMac(i) != to.mac()) {
            batch.drop(i, DropReason.WRONG_MAC);
        } else if (Segmenter.largest(batch, i) > decap.network(i).mtu()) {
            batch.drop(i, DropReason.TOO_BIG);
        } else if (!stage.accepts(batch, i, true)) {
            batch.drop(i, DropReason.DENIED);
        } else if (device.takesSuperPackets(batch.protocol(i))) {
            coalescer.add(batch, i, vni);
        } else if (batch.isSuperPacket(i)) {
            Segmenter.cut(batch, i, 0);
        } else if (!device.takesPartialChecksums()) {
            Segmenter.completeChecksum(batch, i);
        }
    }

    private void send(int count) {
        int from = 0;
        for (int i = 0; i < count; i++) {
            if (isAnswer[i]) {
                device.send(batch, from, i);
                socket.send(batch, i, i + 1);
                from = i + 1;
            }
        }
        device.send(batch, from, count);
    }
}
