package io.dunlin.node.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The monitor that guards the control state of one node. Workers never take it.
 *
 * <p>Error Prone compares locks by their expressions, so it cannot tell that two objects share this one. Each class
 * that uses the lock therefore has one of two forms, which the checker can follow (docs/adr/0070):
 *
 * <ul>
 *   <li>A <em>thread-safe</em> class has a field {@code lock}, and takes the lock in each method that needs it, even if
 *       its caller holds it already. Only its private methods are {@code @GuardedBy("lock")}.
 *   <li>A <em>confined</em> class, whose comment says "Guarded by the node's lock", does not know the lock. Each field
 *       through which a thread-safe class reaches it is {@code @GuardedBy("lock")}.
 * </ul>
 */
public final class NodeLock {
    /**
     * The polling interval while waiting for a condition, in milliseconds. Polling is needed because a gossip member's
     * state can change without waking the threads that wait on the node's lock.
     */
    private static final long POLL_INTERVAL_MILLIS = 100;

    private final String node;
    private final LongSupplier nanoClock;
    private final Runnable publish;

    /** Allocated in advance, because after a change that has begun but cannot end, the node would publish no other. */
    private final Change change = this::endChange;

    @GuardedBy("this")
    private int changeDepth;

    /** The threads to unpark at the next change. A latch would lose its timeout if the heap is full. */
    @GuardedBy("this")
    private final Set<Thread> waiters = new HashSet<>();

    /**
     * Creates the lock.
     *
     * @param publish publishes the routes and services, and notifies watchers, which may call back into the node
     */
    public NodeLock(String node, LongSupplier nanoClock, Runnable publish) {
        this.node = node;
        this.nanoClock = nanoClock;
        this.publish = publish;
    }

    /** A modification in progress. */
    public interface Change extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Begins a modification, which must be closed before the lock is released. Closing the outermost one publishes all
     * that has changed. A nested modification becomes part of the enclosing one.
     */
    @GuardedBy("this")
    public Change change() {
        changeDepth++;
        return change;
    }

    private synchronized void endChange() {
        changeDepth--;
        if (changeDepth == 0) {
            publish.run();
            waiters.forEach(LockSupport::unpark);
        }
    }

    /**
     * Waits until a condition becomes true as a result of a {@link #change}.
     *
     * @param condition evaluated under the lock, immediately and after each change
     * @return the first non-empty result of the condition, or empty if the timeout elapsed
     */
    public <T> Optional<T> await(Supplier<Optional<T>> condition, Duration timeout) throws InterruptedException {
        long deadline = nanoClock.getAsLong() + TimeUnit.NANOSECONDS.convert(timeout);
        while (true) {
            long remainingNanos;
            synchronized (this) {
                if (changeDepth > 0) {
                    throw new IllegalStateException(
                            "a watcher of node \"" + node + "\" must not block waiting for state changes on that node");
                }
                Optional<T> found = condition.get();
                remainingNanos = deadline - nanoClock.getAsLong();
                if (found.isPresent() || remainingNanos <= 0) {
                    return found;
                }
                waiters.add(Thread.currentThread());
            }
            long millis = Math.clamp(TimeUnit.NANOSECONDS.toMillis(remainingNanos), 1, POLL_INTERVAL_MILLIS);
            LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(millis));
            synchronized (this) {
                waiters.remove(Thread.currentThread());
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }
}
