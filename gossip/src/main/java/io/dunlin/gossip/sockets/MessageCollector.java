package io.dunlin.gossip.sockets;

import io.dunlin.gossip.transport.internal.Transport.Framer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntFunction;

/**
 * Buffers the bytes of a TCP stream until its message is complete. Memory is reserved according to the bytes received
 * rather than the declared length, and never exceeds twice what the peer has sent. {@link #release} frees all reserved
 * memory, even after a failure. Confined to the event loop.
 */
final class MessageCollector {
    /** A hard limit on the message size, in bytes. It is larger than any message length that the framer accepts. */
    static final int MAX_MESSAGE = 48 << 20;

    private static final int INITIAL_CAPACITY = 2048;
    private static final byte[] NONE = {};

    private final Framer framer;
    private final StreamMemory memory;
    private final IntFunction<byte[]> arrays;
    private byte[] bytes = NONE;
    private long reserved;
    private int length;
    private int messageLength = Framer.INCOMPLETE;

    /** The state of the message after bytes have been added. */
    enum Progress {
        INCOMPLETE,
        WHOLE,
        MALFORMED,
        TOO_LONG,
        NO_MEMORY
    }

    MessageCollector(Framer framer, StreamMemory memory) {
        this(framer, memory, byte[]::new);
    }

    /**
     * Creates a collector with a custom allocator.
     *
     * @param arrays allocates an array of the given length; may throw if memory is exhausted
     */
    MessageCollector(Framer framer, StreamMemory memory, IntFunction<byte[]> arrays) {
        this.framer = framer;
        this.memory = memory;
        this.arrays = arrays;
    }

    /**
     * Appends the remaining bytes of {@code input}. The start
     * of the message is processed first, because any length prefix determines how much memory is needed.
     */
    Progress add(ByteBuffer input) {
        Progress progress = Progress.INCOMPLETE;
        while (progress == Progress.INCOMPLETE && input.hasRemaining()) {
            int more = input.remaining();
            progress = append(input, length < INITIAL_CAPACITY ? Math.min(more, INITIAL_CAPACITY - length) : more);
        }
        return progress;
    }

    private Progress append(ByteBuffer input, int more) {
        if (more > MAX_MESSAGE - length) {
            return Progress.TOO_LONG;
        }
        if (!reserve(length + more)) {
            return Progress.NO_MEMORY;
        }
        input.get(bytes, length, more);
        length += more;
        if (messageLength < 0) {
            messageLength = framer.messageLength(bytes, length);
        }
        if (messageLength == Framer.MALFORMED) {
            return Progress.MALFORMED;
        }
        if (messageLength > MAX_MESSAGE) {
            return Progress.TOO_LONG;
        }
        if (messageLength > length && !memory.canEverHold(messageLength)) {
            // Fail early, so that other streams are not evicted for a message that can never fit.
            return Progress.NO_MEMORY;
        }
        return messageLength >= 0 && messageLength <= length ? Progress.WHOLE : Progress.INCOMPLETE;
    }

    private boolean reserve(int needed) {
        if (needed <= bytes.length) {
            return true;
        }
        int maxCapacity = Math.max(needed, messageLength < 0 ? MAX_MESSAGE : messageLength);
        int capacity =
                Math.clamp(2L * bytes.length, Math.min(maxCapacity, Math.max(needed, INITIAL_CAPACITY)), maxCapacity);
        // the initial buffer is not counted against the memory budget
        long more = capacity <= INITIAL_CAPACITY ? 0 : capacity - reserved;
        if (!memory.reserve(more)) {
            return false;
        }
        reserved += more;
        byte[] larger = arrays.apply(capacity);
        System.arraycopy(bytes, 0, larger, 0, length);
        bytes = larger;
        return true;
    }

    /**
     * Returns the complete message, which the caller must not modify. Bytes that follow it on the stream are ignored.
     */
    byte[] message() {
        return messageLength == bytes.length ? bytes : Arrays.copyOf(bytes, messageLength);
    }

    /** Returns the reserved memory, in bytes. */
    long reserved() {
        return reserved;
    }

    /** Returns a lower bound on the memory needed for the complete message, in bytes. */
    long needed() {
        return Math.max(reserved, messageLength);
    }

    /** Returns the number of bytes received so far. */
    int length() {
        return length;
    }

    /** Releases the reserved memory. No bytes may be added afterwards. */
    void release() {
        memory.release(reserved);
        reserved = 0;
        bytes = NONE;
    }
}
