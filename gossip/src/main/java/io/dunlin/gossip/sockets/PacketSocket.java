package io.dunlin.gossip.sockets;

import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.TransportCounter;
import io.dunlin.gossip.transport.internal.Transport.Receiver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;

/** Sends and receives a transport's UDP packets. Confined to the event loop. */
final class PacketSocket {
    /**
     * The maximum number of packets read per event loop iteration. Without a limit, a flood would starve everything
     * else. Each task may send a packet, and an overloaded member must read faster than it sends. Otherwise, the
     * acknowledgments of its probes would wait behind the replies, and it would declare healthy members failed.
     */
    private static final int MAX_PACKETS_PER_ITERATION = 4 * EventLoop.MAX_TASKS_PER_ITERATION;

    private final EventLoop loop;
    private final DatagramChannel channel;
    private final Receiver receiver;
    private final TransportCounters counters;
    private final Faults faults;
    private final SendQueue queue;
    private final SelectionKey key;

    PacketSocket(EventLoop loop, DatagramChannel channel, Receiver receiver, TransportCounters counters, Faults faults)
            throws IOException {
        this.loop = loop;
        this.channel = channel;
        this.receiver = receiver;
        this.counters = counters;
        this.faults = faults;
        this.queue = new SendQueue(channel::send, counters);
        this.key = loop.register(channel, SelectionKey.OP_READ, this::ready);
    }

    void send(InetSocketAddress to, byte[] packet) {
        queue.send(to, packet);
        if (!queue.isEmpty()) {
            key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
        }
    }

    private void ready(SelectionKey key) {
        if (key.isWritable()) {
            queue.flush();
            if (queue.isEmpty()) {
                key.interestOps(SelectionKey.OP_READ);
            }
        }
        try {
            receive();
        } catch (IOException | RuntimeException | Error e) { // Packets that trigger a bug must not flood the log.
            faults.report(e);
        }
    }

    private void receive() throws IOException {
        // The receiver may close the transport.
        for (int i = 0; i < MAX_PACKETS_PER_ITERATION && channel.isOpen(); i++) {
            ByteBuffer buffer = loop.buffer();
            if (!(channel.receive(buffer) instanceof InetSocketAddress sender)) {
                return;
            }
            var packet = new byte[buffer.flip().remaining()];
            buffer.get(packet);
            counters.increment(TransportCounter.PACKETS_RECEIVED);
            counters.add(TransportCounter.PACKET_BYTES_RECEIVED, packet.length);
            receiver.packet(sender, packet);
        }
    }

    void close() {
        queue.clear();
        faults.close(channel);
    }
}
