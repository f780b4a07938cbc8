package io.dunlin.node.packet.path;

import io.dunlin.benchmarks.AlwaysReady;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;

/**
 * A fake UDP socket that receives the same datagrams repeatedly and discards everything sent to it, like
 * {@link ReplayDevice}. It simulates UDP GRO by returning several datagrams per receive call.
 */
final class ReplaySocket extends AlwaysReady implements UdpBatchSocket {
    /**
     * The number of leading bytes to restore on each receive call. They must be restored because GRO coalescing
     * modifies the first datagram's headers in place.
     */
    private static final int HEADERS = 128;

    private final byte[] datagrams;
    private final int size;
    private final IpAddress peer;
    private int written;

    /** The number of times that the next {@link #receive} call replays the stored datagrams. */
    int waiting;

    /**
     * Creates a socket that replays the given concatenated datagrams.
     *
     * @param size the length of every datagram except the last, in bytes
     */
    ReplaySocket(byte[] datagrams, int size, IpAddress peer) {
        this.datagrams = datagrams;
        this.size = size;
        this.peer = peer;
    }

    @Override
    public InetSocketAddress localAddress() {
        return new InetSocketAddress(4789);
    }

    @Override
    public String kind() {
        return "replay";
    }

    @Override
    public int receive(PacketBatch batch) {
        for (int i = 0; i < waiting; i++) {
            int bytes = i < written ? Math.min(HEADERS, datagrams.length) : datagrams.length;
            batch.memory().put(batch.nextStart(), datagrams, 0, bytes);
            written = Math.max(written, i + 1);
            batch.append(datagrams.length, size);
        }
        for (int i = 0; i < batch.count(); i++) {
            batch.setPeer(i, peer.high(), peer.low());
        }
        return batch.count();
    }

    @Override
    public void send(PacketBatch batch, int from, int to) {}

    @Override
    public void close() {}
}
