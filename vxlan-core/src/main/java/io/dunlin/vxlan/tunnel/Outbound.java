package io.dunlin.vxlan.tunnel;

import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.internal.PacketRoute;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import java.io.IOException;

/** The stages of a {@link VxlanTunnel} from its device to the underlay. */
record Outbound(PacketBatch batch, PacketDevice device, UdpBatchSocket socket, int vni, VxlanTunnel.Stage stage) {
    int run(ForwardingTable table) throws IOException {
        int received = device.receive(batch);
        for (int i = 0; i < received; i++) {
            if (!batch.isDropped(i)) {
                IpCheck.check(batch, i);
            }
            if (!batch.isDropped(i)) {
                Segmenter.check(batch, i);
            }
            if (!batch.isDropped(i)) {
                forward(i, table);
            }
        }
        socket.send(batch, 0, received);
        return received;
    }

    private void forward(int i, ForwardingTable table) {
        ForwardingTable.Network network = table.network(vni);
        if (network == null) {
            batch.drop(i, DropReason.UNKNOWN_VNI);
        } else if (network.isEncrypted()) {
            batch.drop(i, DropReason.NOT_ENCRYPTED);
        } else if (!(PacketRoute.ofSource(batch, i, vni, table) instanceof Route.Local from
                && from.device().equals(device))) {
            batch.drop(i, DropReason.SPOOFED_SOURCE);
        } else if (!(PacketRoute.ofDestination(batch, i, vni, table) instanceof Route.Remote to)) {
            batch.drop(i, DropReason.UNKNOWN_DESTINATION);
        } else if (Segmenter.largest(batch, i) > network.mtu()) {
            batch.drop(i, DropReason.TOO_BIG);
        } else if (!stage.accepts(batch, i, false)) {
            batch.drop(i, DropReason.DENIED);
        } else {
            long mac = to.mac(PacketRoute.destinationLow(batch, i));
            batch.setPeer(i, to.vtep().high(), to.vtep().low());
            VxlanEncap.encap(batch, i, vni, from.mac(), mac);
        }
    }
}
