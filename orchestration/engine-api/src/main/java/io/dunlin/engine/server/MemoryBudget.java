package io.dunlin.engine.server;

import io.dunlin.engine.http.ApiException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Bounds the memory that large requests and answers take together. Thread-safe.
 *
 * <p>A request reserves memory before it is read. The size of an answer is known only after it is built, so an answer
 * may overdraw the budget, and further reads wait until there is room again. A request that waits closes the
 * connections that hold memory and are stalled.
 */
final class MemoryBudget {
    static final long LIMIT_BYTES = 16 << 20;

    private static final int SMALL_ANSWER_BYTES = 16 * 1024;
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);
    private static final Duration EVICTION_INTERVAL = Duration.ofMillis(250);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();
    private final Set<Account> holders = new LinkedHashSet<>();
    private long used;

    /** Opens the account of a connection, which {@code evictIfStalled} closes if it is waiting for its client. */
    Account open(Closeable evictIfStalled) {
        return new Account(evictIfStalled);
    }

    /** The memory of one connection's current request. */
    final class Account implements AutoCloseable {
        private final Closeable evictIfStalled;
        private long held;

        private Account(Closeable evictIfStalled) {
            this.evictIfStalled = evictIfStalled;
        }

        /**
         * Waits until the memory is available, and takes it.
         *
         * @throws ApiException if that takes too long
         */
        void reserve(long bytes) throws IOException {
            lock.lock();
            try {
                long left = MAX_WAIT.toNanos();
                long untilEviction = 0;
                while (used + bytes > LIMIT_BYTES) {
                    if (left <= 0) {
                        throw exhausted();
                    }
                    if (untilEviction <= 0) {
                        evictStalled();
                        untilEviction = EVICTION_INTERVAL.toNanos();
                    }
                    long waited = untilEviction - released.awaitNanos(untilEviction);
                    untilEviction -= waited;
                    left -= waited;
                }
                take(bytes);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the connection is being closed");
            } finally {
                lock.unlock();
            }
        }

        private void evictStalled() throws IOException {
            for (Account holder : List.copyOf(holders)) {
                if (!holder.equals(this)) {
                    holder.evictIfStalled.close();
                }
            }
        }

        /** Waits until the budget is not overdrawn. */
        void awaitRoom() throws IOException {
            reserve(0);
        }

        /**
         * Takes the memory of an answer without waiting.
         *
         * @throws ApiException if the answer may be refused, and the budget is overdrawn by its own size
         */
        void charge(int bytes, boolean mayRefuse) {
            if (bytes > SMALL_ANSWER_BYTES) {
                lock.lock();
                try {
                    if (mayRefuse && used > 2 * LIMIT_BYTES) {
                        throw exhausted();
                    }
                    take(bytes);
                } finally {
                    lock.unlock();
                }
            }
        }

        private void take(long bytes) {
            if (bytes > 0) {
                held += bytes;
                used += bytes;
                holders.add(this);
            }
        }

        /** Returns the part of a reservation that has turned out to be unnecessary. */
        void refund(long bytes) {
            lock.lock();
            try {
                held -= bytes;
                used -= bytes;
                released.signalAll();
            } finally {
                lock.unlock();
            }
        }

        /** Returns everything that this account holds. */
        void release() {
            if (held > 0) {
                lock.lock();
                try {
                    used -= held;
                    held = 0;
                    holders.remove(this);
                    released.signalAll();
                } finally {
                    lock.unlock();
                }
            }
        }

        @Override
        public void close() {
            release();
        }
    }

    private static ApiException exhausted() {
        return new ApiException(429, "the node is busy with too many large requests: try again in a moment");
    }
}
