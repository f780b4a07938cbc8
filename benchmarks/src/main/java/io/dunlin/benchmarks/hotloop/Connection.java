package io.dunlin.benchmarks.hotloop;

import io.dunlin.benchmarks.Batches;
import io.dunlin.node.packet.path.ServiceStage;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;

/**
 * An established TCP connection, which builds its packets.
 *
 * @param number determines the ports
 * @param server the address that the client has called
 * @param backend the address that replies, which differs from {@code server} if that is a virtual IP
 */
record Connection(int number, String client, String server, String backend) {
    static final int IP_HEADER = 20;

    /** The length of the IP header and of the TCP header with its timestamps. */
    static final int HEADERS = IP_HEADER + 32;

    private static final byte[] TIMESTAMPS = Frames.bytes(1, 1, 8, 10, 0, 0, 0, 1, 0, 0, 0, 2);
    private static final int FIRST_CLIENT_PORT = 10_000;
    private static final int CLIENT_PORTS = 50_000;
    private static final int FIRST_SERVER_PORT = 80;
    private static final int SEQUENCE = 4;
    private static final int ACKNOWLEDGMENT = 8;

    /** Passes a handshake through the load balancer, which chooses the backend, and through the access rules. */
    static Connection open(int number, String client, String server, ServiceStage stages, PacketBatch batch) {
        batch.clear();
        int syn = add(batch, packet(client, server, toServer(number, Transport.SYN, 0, 0)));
        stages.outbound(batch, syn, LoopNode.VNI, 0);
        stages.policy().read(batch, syn);
        var _ = stages.policy().checkSender(LoopNode.VNI, ForwardingTable.empty(), 0);
        String backend = destination(batch.memory(), batch.start(syn));

        int synAck = add(batch, packet(backend, client, toClient(number, Transport.SYN | Transport.ACK, 0, 0)));
        stages.policy().read(batch, synAck);
        var _ = stages.policy().checkReceiver(LoopNode.VNI, ForwardingTable.empty(), 0);
        stages.inbound(batch, synAck, LoopNode.VNI, 0);

        var connection = new Connection(number, client, server, backend);
        stages.outbound(batch, add(batch, connection.request(0)), LoopNode.VNI, 0);
        return connection;
    }

    /** Returns an IP packet from the client. */
    byte[] request(int payloadBytes) {
        return packet(client, server, toServer(number, Transport.ACK, 1, payloadBytes));
    }

    /** Returns a VXLAN packet from the backend, whose payload starts at the given offset in the stream. */
    byte[] reply(int offset, int payloadBytes) {
        byte[] packet = packet(backend, client, toClient(number, Transport.ACK, 1 + offset, payloadBytes));
        return Frames.vxlan(LoopNode.VNI, Frames.ethernet(Frames.macOf(client), Frames.macOf(backend), packet));
    }

    private static Transport toServer(int number, int flags, int sequence, int payloadBytes) {
        return tcp(clientPort(number), serverPort(number), flags, sequence, payloadBytes);
    }

    private static Transport toClient(int number, int flags, int sequence, int payloadBytes) {
        return tcp(serverPort(number), clientPort(number), flags, sequence, payloadBytes);
    }

    private static int clientPort(int number) {
        return FIRST_CLIENT_PORT + number % CLIENT_PORTS;
    }

    private static int serverPort(int number) {
        return FIRST_SERVER_PORT + number / CLIENT_PORTS;
    }

    private static int add(PacketBatch batch, byte[] packet) {
        int index = Batches.add(batch, packet);
        IpCheck.check(batch, index);
        return index;
    }

    private static String destination(Memory memory, int packet) {
        return new IpAddress(IpHeader.destinationHigh(memory, packet), IpHeader.destinationLow(memory, packet))
                .toString();
    }

    private static Transport tcp(int from, int to, int flags, int sequence, int payloadBytes) {
        Transport tcp = Transport.tcp(from, to, flags, TIMESTAMPS, Frames.payload(payloadBytes));
        ByteBuffer.wrap(tcp.bytes()).putInt(SEQUENCE, sequence).putInt(ACKNOWLEDGMENT, 1);
        return tcp;
    }

    private static byte[] packet(String from, String to, Transport tcp) {
        return Ipv4Packet.of(from, to).carrying(tcp).bytes();
    }
}
