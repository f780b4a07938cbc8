package io.dunlin.links.protocol;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory that a member's links share: a budget for messages, and a pool of packet queues. A link borrows a queue
 * only while it has packets to send, so idle links are cheap. Thread-safe.
 */
public final class LinkMemory {
    /** The size of a packet queue and of the receive buffer, in bytes. */
    static final int BUFFER_SIZE = 256 << 10;

    /** The message bytes that a link may hold in each direction even if other links have exhausted the budget. */
    static final int ALLOWANCE = (64 << 10) + 1024;

    private final long maxMessageBytes;
    private final AtomicLong messageBytes = new AtomicLong();
    private final ArrayDeque<Buffer> idleQueues; // guarded by this
    private int unallocatedQueues; // guarded by this

    /** Two views of the same native memory. */
    public record Buffer(ByteBuffer bytes, MemorySegment segment) {
        /** Allocates a buffer, which is freed by the garbage collector. */
        public static Buffer allocate() {
            ByteBuffer bytes = ByteBuffer.allocateDirect(BUFFER_SIZE);
            return new Buffer(bytes, MemorySegment.ofBuffer(bytes));
        }
    }

    /** Creates the memory, with limits in bytes. Nothing is allocated until it is needed. */
    public LinkMemory(long maxMessageBytes, long maxPacketBytes) {
        this.maxMessageBytes = maxMessageBytes;
        this.unallocatedQueues = Math.toIntExact(maxPacketBytes / BUFFER_SIZE);
        this.idleQueues = new ArrayDeque<>(unallocatedQueues);
    }

    /** Returns the part of the message budget that is in use, in bytes. */
    public long messageBytes() {
        return messageBytes.get();
    }

    /** Returns a packet queue, or null if all are in use. */
    synchronized @Nullable Buffer borrowQueue() {
        Buffer queue = idleQueues.pollLast();
        if (queue == null && unallocatedQueues > 0) {
            unallocatedQueues--;
            return Buffer.allocate();
        }
        return queue;
    }

    synchronized void returnQueue(Buffer queue) {
        idleQueues.addLast(queue);
    }

    /** Opens an account for one direction of a link. An unauthenticated link gets only the allowance. */
    Account newAccount(boolean isAuthenticated) {
        return new Account(ALLOWANCE + (isAuthenticated ? maxMessageBytes / 2 : 0));
    }

    /** The message bytes that one direction of a link holds. It takes no lock, because virtual threads use it. */
    final class Account {
        private final long limit;
        private final AtomicLong held = new AtomicLong();

        private Account(long limit) {
            this.limit = limit;
        }

        /** Returns false, and reserves nothing, if the bytes are not available. */
        boolean reserve(long bytes) {
            long after = held.addAndGet(bytes);
            long shared = excess(after) - excess(after - bytes);
            long total = messageBytes.addAndGet(shared);
            if (after > limit || (shared > 0 && total > maxMessageBytes)) {
                release(bytes);
                return false;
            }
            return true;
        }

        void release(long bytes) {
            long after = held.addAndGet(-bytes);
            messageBytes.addAndGet(excess(after) - excess(after + bytes));
        }

        private static long excess(long bytes) {
            return Math.max(0, bytes - ALLOWANCE);
        }
    }
}
