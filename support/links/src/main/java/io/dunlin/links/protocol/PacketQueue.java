package io.dunlin.links.protocol;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.dunlin.links.streams.ByteStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The packets that wait for a link's socket, already framed, in one buffer from the shared pool. The queue is limited
 * in time as well as in size, because a full buffer would take seconds to leave through a slow uplink. Not thread-safe.
 */
final class PacketQueue {
    /** While a packet has waited for this long, new packets are dropped. */
    static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LinkMemory memory;
    private LinkMemory.@Nullable Buffer buffer;

    // The bytes from start to end are unwritten. Those before nextFrame belong to a frame that is partly written.
    private int start;
    private int nextFrame;
    private int end;

    // The first markedBytes of the unwritten bytes were already waiting at markedNanos.
    private int markedBytes;
    private long markedNanos;
    private boolean isLate;

    PacketQueue(LinkMemory memory) {
        this.memory = memory;
    }

    boolean isEmpty() {
        return start == end;
    }

    /** Returns false if there is no room for the packet. */
    boolean offer(MemorySegment source, long offset, int length) {
        int frameLength = Frames.HEADER_LENGTH + length;
        if (isLate || frameLength > LinkMemory.BUFFER_SIZE - (end - start)) {
            return false;
        }
        if (buffer == null) {
            buffer = memory.borrowQueue();
            if (buffer == null) {
                return false;
            }
        }
        MemorySegment target = buffer.segment();
        if (frameLength > LinkMemory.BUFFER_SIZE - end) {
            MemorySegment.copy(target, start, target, 0, end - start);
            nextFrame -= start;
            end -= start;
            start = 0;
        }
        MemorySegment.copy(source, offset, target, (long) end + Frames.HEADER_LENGTH, length);
        target.set(JAVA_BYTE, end, Frames.PACKET);
        target.set(JAVA_BYTE, end + 1L, (byte) (length >>> 8));
        target.set(JAVA_BYTE, end + 2L, (byte) length);
        end += frameLength;
        return true;
    }

    /** Notes the time while the socket is full, which decides whether further packets are accepted. */
    void checkDelay(long nowNanos) {
        if (markedBytes <= 0) {
            markedBytes = end - start;
            markedNanos = nowNanos;
        }
        isLate = nowNanos - markedNanos >= MAX_DELAY_NANOS;
    }

    /** Writes the rest of a partly written frame, so that another kind of frame can follow. Returns true if done. */
    boolean finishFrame(ByteStream stream) throws IOException {
        return start == nextFrame || writeUpTo(stream, nextFrame);
    }

    /** Returns true if all packets have been written. */
    boolean writeAll(ByteStream stream) throws IOException {
        return writeUpTo(stream, end);
    }

    private boolean writeUpTo(ByteStream stream, int limit) throws IOException {
        if (buffer == null) {
            return true;
        }
        ByteBuffer bytes = buffer.bytes();
        boolean isWritten = stream.write(bytes.limit(limit).position(start));
        markedBytes = Math.max(0, markedBytes - (bytes.position() - start));
        isLate &= markedBytes > 0;
        start = bytes.position();
        if (isEmpty()) {
            clear();
        }
        while (nextFrame < start) {
            nextFrame += Frames.HEADER_LENGTH + bytes.getChar(nextFrame + 1);
        }
        return isWritten;
    }

    /** Discards the packets, and returns the buffer to the pool. */
    void clear() {
        if (buffer != null) {
            memory.returnQueue(buffer);
            buffer = null;
        }
        start = 0;
        nextFrame = 0;
        end = 0;
        markedBytes = 0;
        isLate = false;
    }
}
