package io.dunlin.nio.datagram;

import java.net.DatagramPacket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Presents {@link DatagramPacket}s as buffers, without allocating while the same array is reused. Not thread-safe.
 *
 * <p>A packet has a capacity and a length. Receiving must change only the length, or else a reused packet would
 * truncate every datagram that is longer than its predecessor. The public setter changes both, so without
 * {@link JavaNetAccess} this class remembers the capacity for as long as the packet has the length that was set here.
 */
final class PacketBuffers {
    private final Map<DatagramPacket, Received> received = new WeakHashMap<>();
    private byte[] array = new byte[0];
    private ByteBuffer buffer = ByteBuffer.wrap(array);

    private static final class Received {
        int capacity;
        int length;
    }

    /** Returns the packet's contents. */
    ByteBuffer contents(DatagramPacket packet) {
        return view(packet, packet.getLength());
    }

    /** Returns the space into which the packet receives. */
    ByteBuffer space(DatagramPacket packet) {
        JavaNetAccess access = JavaNetAccess.INSTANCE;
        if (access != null) {
            return view(packet, (int) access.capacity().get(packet));
        }
        Received last = received.get(packet);
        boolean isUnchanged = last != null
                && last.length == packet.getLength()
                && last.capacity <= packet.getData().length - packet.getOffset();
        return view(packet, last != null && isUnchanged ? last.capacity : packet.getLength());
    }

    /** Sets the packet's length to the number of bytes that were put into its {@link #space}. */
    void setReceivedLength(DatagramPacket packet) {
        int length = buffer.position() - packet.getOffset();
        JavaNetAccess access = JavaNetAccess.INSTANCE;
        if (access != null) {
            access.length().set(packet, length);
            return;
        }
        Received last = received.computeIfAbsent(packet, _ -> new Received());
        last.capacity = buffer.limit() - packet.getOffset();
        last.length = length;
        packet.setLength(length);
    }

    @SuppressWarnings("ReferenceEquality")
    private ByteBuffer view(DatagramPacket packet, int bytes) {
        if (packet.getData() != array) {
            array = packet.getData();
            buffer = ByteBuffer.wrap(array);
        }
        return buffer.limit(packet.getOffset() + bytes).position(packet.getOffset());
    }
}
