package io.dunlin.gossip.sockets;

import io.dunlin.gossip.transport.TransportCounter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Sends packets in order, and holds a bounded number of them while the socket's send buffer is full. Each packet is
 * counted once: as sent, failed or dropped. Confined to the event loop.
 */
final class SendQueue {
    /**
     * The size of the queue, in bytes, above which packets are dropped until half of it has been sent. The protocol
     * tolerates this like any other loss.
     */
    static final int MAX_BYTES = 256 << 10;

    /** The approximate memory used by a waiting packet besides its content, in bytes. */
    static final int OVERHEAD = 96;

    private final Socket socket;
    private final TransportCounters counters;
    private final Queue<Packet> waiting = new ArrayDeque<>();
    private long bytes;
    private boolean isFull;

    /** A non-blocking UDP socket. */
    interface Socket {
        /** Returns the number of bytes sent, which is 0 if the send buffer is full. */
        int send(ByteBuffer packet, InetSocketAddress to) throws IOException;
    }

    private record Packet(InetSocketAddress to, ByteBuffer content) {}

    SendQueue(Socket socket, TransportCounters counters) {
        this.socket = socket;
        this.counters = counters;
    }

    /** Sends, queues or drops a packet. */
    void send(InetSocketAddress to, byte[] content) {
        var packet = new Packet(to, ByteBuffer.wrap(content));
        if (isFull) {
            counters.increment(TransportCounter.PACKETS_NOT_SENT_FULL);
        } else if (!waiting.isEmpty() || !trySend(packet)) {
            waiting.add(packet);
            bytes += content.length + OVERHEAD;
            isFull = bytes > MAX_BYTES;
        }
    }

    /** Sends waiting packets until the socket's buffer is full again. */
    void flush() {
        while (!waiting.isEmpty() && trySend(waiting.element())) {
            bytes -= waiting.remove().content().capacity() + OVERHEAD;
        }
        isFull &= bytes >= MAX_BYTES / 2;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Discards the waiting packets, and counts them as failed. */
    void clear() {
        counters.add(TransportCounter.PACKETS_NOT_SENT_FAILED, waiting.size());
        waiting.clear();
        bytes = 0;
        isFull = false;
    }

    /** Returns false if the packet has to wait, and true if it was sent or can never be sent. */
    private boolean trySend(Packet packet) {
        int length = packet.content().capacity();
        try {
            if (socket.send(packet.content(), packet.to()) < length) {
                return false;
            }
            counters.increment(TransportCounter.PACKETS_SENT);
            counters.add(TransportCounter.PACKET_BYTES_SENT, length);
        } catch (IOException | IllegalArgumentException e) { // the latter for an unresolved or unsupported address
            counters.increment(TransportCounter.PACKETS_NOT_SENT_FAILED);
        }
        return true;
    }
}
