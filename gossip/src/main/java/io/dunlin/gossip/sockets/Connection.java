package io.dunlin.gossip.sockets;

import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.TransportCounter;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.function.Predicate;

/**
 * Reads and writes a TCP connection in bounded steps, and counts the bytes. All data passes through the event loop's
 * buffer, because the JDK would copy a whole heap buffer to native memory for each partial write, and keep that memory.
 * Confined to the event loop.
 */
final class Connection {
    /**
     * The maximum number of reads, and of writes, per event loop iteration. This is enough for most messages, and
     * prevents a peer that sends or receives continuously from delaying the handling of UDP packets.
     */
    private static final int MAX_STEPS_PER_ITERATION = 4;

    private final EventLoop loop;
    private final SocketChannel channel;
    private final TransportCounters counters;
    private int written;

    Connection(EventLoop loop, SocketChannel channel, TransportCounters counters) {
        this.loop = loop;
        this.channel = channel;
        this.counters = counters;
    }

    SocketChannel channel() {
        return channel;
    }

    SelectionKey register(int operations, EventLoop.Handler handler) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        return loop.register(channel, operations, handler);
    }

    /**
     * Reads some of the available bytes. Returns false at the end of the stream.
     *
     * @param consumer takes the bytes of each read, and returns whether it wants more. It must not keep the buffer
     */
    boolean read(Predicate<ByteBuffer> consumer) throws IOException {
        for (int i = 0; i < MAX_STEPS_PER_ITERATION; i++) {
            ByteBuffer buffer = loop.buffer();
            int length = channel.read(buffer);
            if (length <= 0) {
                return length == 0;
            }
            counters.add(TransportCounter.STREAM_BYTES_RECEIVED, length);
            if (!consumer.test(buffer.flip())) {
                break;
            }
        }
        return true;
    }

    /** Continues to write the connection's only outgoing message. Returns true when all of it has been written. */
    boolean write(byte[] message) throws IOException {
        for (int i = 0; i < MAX_STEPS_PER_ITERATION; i++) {
            ByteBuffer buffer = loop.buffer();
            buffer.put(message, written, Math.min(buffer.remaining(), message.length - written));
            written += channel.write(buffer.flip());
            if (written == message.length) {
                counters.add(TransportCounter.STREAM_BYTES_SENT, written);
                return true;
            }
            if (buffer.hasRemaining()) {
                break;
            }
        }
        return false;
    }
}
