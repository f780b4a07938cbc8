package io.dunlin.nio.datagram;

import java.nio.ByteBuffer;

/** Holds one datagram for a scattering read or a gathering write. The buffer grows on demand. Not thread-safe. */
final class ScratchBuffer {
    /** More than any datagram can hold, so that a write that is truncated to this size still fails. */
    private static final int MAX_CAPACITY = 1 << 16;

    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** Returns an empty buffer with as much space as the given buffers have together. */
    ByteBuffer sizedFor(ByteBuffer[] parts, int offset, int length) {
        long total = 0;
        for (int i = offset; i < offset + length; i++) {
            total += parts[i].remaining();
        }
        int bytes = (int) Math.min(total, MAX_CAPACITY);
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocate(Math.clamp(2L * buffer.capacity(), bytes, MAX_CAPACITY));
        }
        return buffer.clear().limit(bytes);
    }

    /** Returns the remaining bytes of the given buffers as one buffer, without changing their positions. */
    ByteBuffer gather(ByteBuffer[] parts, int offset, int length) {
        ByteBuffer whole = sizedFor(parts, offset, length);
        int at = 0;
        for (int i = offset; i < offset + length; i++) {
            int bytes = Math.min(parts[i].remaining(), whole.limit() - at);
            whole.put(at, parts[i], parts[i].position(), bytes);
            at += bytes;
        }
        return whole;
    }

    /** Distributes the bytes that were put into the buffer from {@link #sizedFor}. */
    void scatter(ByteBuffer[] parts, int offset, int length) {
        int at = 0;
        for (int i = offset; i < offset + length; i++) {
            ByteBuffer part = parts[i];
            int bytes = Math.min(part.remaining(), buffer.position() - at);
            part.put(part.position(), buffer, at, bytes).position(part.position() + bytes);
            at += bytes;
        }
    }
}
