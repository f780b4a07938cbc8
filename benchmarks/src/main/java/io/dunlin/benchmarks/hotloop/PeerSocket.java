package io.dunlin.benchmarks.hotloop;

import static io.dunlin.benchmarks.hotloop.Traffic.PACKETS;

import io.dunlin.benchmarks.AlwaysReady;
import io.dunlin.ipsec.EspSeal;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.UdpHeader;
import io.dunlin.vxlan.wire.VxlanHeader;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A socket that copies the peer's replies into every batch, and discards what is sent to it. As with UDP GRO, the
 * datagrams of one connection arrive in one buffer.
 */
final class PeerSocket extends AlwaysReady implements UdpBatchSocket {
    private static final int SOURCE_PORT = 49_152;

    private final Traffic traffic;
    private final @Nullable EspSeal seal;
    private final byte[][] replies = new byte[PACKETS][];
    private final int datagramBytes;
    private final Memory wire;

    PeerSocket(Traffic traffic, List<Connection> connections, @Nullable EspSeal seal) {
        this.traffic = traffic;
        this.seal = seal;
        int segments = traffic.segmentsPerConnection();
        for (int i = 0; i < PACKETS; i++) {
            int offset = i % segments * traffic.segmentBytes();
            replies[i] = connections.get(i / segments).reply(offset, traffic.segmentBytes());
        }
        int vxlanBytes = replies[0].length;
        this.datagramBytes = seal == null ? vxlanBytes : EspSeal.sealedLength(UdpHeader.LENGTH + vxlanBytes);
        this.wire = Memory.allocate(PACKETS * datagramBytes);
    }

    /** Writes the datagrams of the next batch. The replay window accepts an ESP packet only once. */
    void prepare() {
        long sequence = seal == null ? 0 : seal.take(PACKETS);
        for (int i = 0; i < PACKETS; i++) {
            int at = i * datagramBytes;
            if (seal == null) {
                wire.put(at, replies[i]);
            } else {
                int udp = at + EspHeader.LENGTH;
                int length = UdpHeader.LENGTH + replies[i].length;
                UdpHeader.writeUnsummed(wire, udp, SOURCE_PORT, VxlanHeader.PORT, length);
                wire.put(udp + UdpHeader.LENGTH, replies[i]);
                seal.seal(wire, udp, length, at, sequence + i, IpProtocol.UDP);
            }
        }
    }

    @Override
    public int receive(PacketBatch batch) {
        int bytes = traffic.segmentsPerConnection() * datagramBytes;
        for (int i = 0; i < traffic.connections; i++) {
            wire.copyTo(batch.memory(), i * bytes, batch.nextStart(), bytes);
            batch.append(bytes, datagramBytes);
        }
        for (int i = 0; i < PACKETS; i++) {
            batch.setPeer(i, LoopNode.PEER.high(), LoopNode.PEER.low());
        }
        return PACKETS;
    }

    @Override
    public void send(PacketBatch batch, int from, int to) {}

    @Override
    public InetSocketAddress localAddress() {
        return new InetSocketAddress(LoopNode.ADDRESS.toString(), VxlanHeader.PORT);
    }

    @Override
    public String kind() {
        return "peer";
    }

    @Override
    public void close() {
        if (seal != null) {
            seal.close();
        }
    }
}
