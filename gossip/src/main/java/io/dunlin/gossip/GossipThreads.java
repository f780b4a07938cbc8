package io.dunlin.gossip;

import io.dunlin.gossip.loop.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pool of threads shared by members in one JVM. Each member runs on one thread of the pool; without a pool, each
 * member has its own thread. One thread can serve several hundred idle members. Close the pool after closing its
 * members.
 */
public final class GossipThreads implements AutoCloseable {
    private static final int MAX_THREADS = 64;

    private final List<EventLoop> loops;
    private final AtomicInteger assigned = new AtomicInteger();

    private GossipThreads(List<EventLoop> loops) {
        this.loops = List.copyOf(loops);
    }

    /** Starts a pool of daemon threads named {@code dunlin-gossip-<number>}. */
    public static GossipThreads start(int count) {
        if (count < 1 || count > MAX_THREADS) {
            throw new IllegalArgumentException("invalid thread count " + count + ": expected 1 to " + MAX_THREADS);
        }
        var loops = new ArrayList<EventLoop>();
        try {
            while (loops.size() < count) {
                loops.add(startLoop(Integer.toString(loops.size())));
            }
            return new GossipThreads(loops);
        } catch (IOException e) {
            throw new IllegalStateException("cannot start " + count + " gossip threads: " + e.getMessage(), e);
        } finally {
            if (loops.size() < count) {
                loops.forEach(EventLoop::shutdown);
            }
        }
    }

    /** Starts a pool with one thread for a single member. */
    static GossipThreads of(String member) throws IOException {
        return new GossipThreads(List.of(startLoop(member)));
    }

    private static EventLoop startLoop(String name) throws IOException {
        return EventLoop.start("dunlin-gossip-" + name, System::nanoTime);
    }

    /** Returns the event loop to assign to the next member. */
    EventLoop next() {
        return loops.get(Math.floorMod(assigned.getAndIncrement(), loops.size()));
    }

    /**
     * Stops the threads and waits for them to terminate. Idempotent. Must not be called from one of the pool's threads.
     */
    @Override
    public void close() {
        shutdown();
        loops.forEach(EventLoop::awaitTermination);
    }

    /** Stops the threads after their pending tasks have run, without waiting for termination. */
    void shutdown() {
        loops.forEach(EventLoop::shutdown);
    }
}
