package io.dunlin.node.edge.mesh;

import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.io.linux.internal.SctpSocket;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.SctpPacket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A raw socket that forwards SCTP packets between clients and backends. The host does not terminate the associations,
 * which run end to end. Corrupt packets are dropped before a backend is selected for them.
 */
final class SctpPortSocket implements PortSocket {
    private static final int MAX_CORRUPT_PER_CALL = 64;

    private final HostSockets sockets;
    private final SctpSocket socket;
    private final int number;
    private boolean isClosed;

    private SctpPortSocket(HostSockets sockets, SctpSocket socket, int number) {
        this.sockets = sockets;
        this.socket = socket;
        this.number = number;
    }

    static @Nullable SctpPortSocket open(HostSockets sockets, InetAddress address, int number, EventLoop.Handler owner)
            throws IOException {
        Optional<String> unavailableReason = Linux.unavailableReason();
        if (unavailableReason.isPresent()) {
            throw new IOException("port " + number + "/sctp requires Linux raw sockets: " + unavailableReason.get());
        }
        if (address.isLinkLocalAddress()) {
            return null;
        }
        SctpSocket socket = SctpSocket.open(IpAddress.of(address), number);
        if (socket == null) {
            return null;
        }
        try {
            sockets.register(socket, owner);
            return new SctpPortSocket(sockets, socket, number);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public @Nullable InetSocketAddress receive(ByteBuffer into) throws IOException {
        for (int i = 0; i < MAX_CORRUPT_PER_CALL; i++) {
            IpAddress from = socket.receive(into.clear());
            if (from == null) {
                return null;
            }
            if (SctpPacket.isRight(into) && SctpPacket.destinationPort(into) == number) {
                return new InetSocketAddress(from.toInetAddress(), SctpPacket.sourcePort(into));
            }
        }
        return null; // yield to the other sockets
    }

    @Override
    public void send(ByteBuffer data, InetSocketAddress client) throws IOException {
        if (SctpPacket.isRight(data)) {
            SctpPacket.lead(data, number, client.getPort());
            socket.send(data, IpAddress.of(client.getAddress()));
        }
    }

    @Override
    public boolean indicatesEstablished(ByteBuffer reply) {
        return reply.remaining() >= SctpPacket.LENGTH && !SctpPacket.isOfNone(SctpPacket.chunkType(reply));
    }

    /**
     * Checks that the kernel's SCTP module is not loaded. The kernel loads the module as soon as any program on the
     * host opens an SCTP socket.
     */
    @Override
    public void check() throws IOException {
        SctpSocket.requireKernelWithout(number);
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            sockets.release(socket, socket::close);
        }
    }
}
