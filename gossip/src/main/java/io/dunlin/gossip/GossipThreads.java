package io.dunlin.gossip;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pool of threads shared by members in one JVM. Each member runs on one thread of the pool; without a pool, each
 * member has its own thread. One thread can serve several hundred idle members. Close the pool after closing its
 * members.
 */
public final class GossipThreads implements AutoCloseable {
    private static final int MAX_THREADS = 64;

    private final MultiThreadIoEventLoopGroup loops;

    private GossipThreads(int count, ThreadFactory factory) {
        this.loops = new MultiThreadIoEventLoopGroup(count, factory, NioIoHandler.newFactory());
    }

    /** Starts a pool of daemon threads named {@code dunlin-gossip-<number>}. */
    public static GossipThreads start(int count) {
        if (count < 1 || count > MAX_THREADS) {
            throw new IllegalArgumentException("invalid thread count " + count + ": expected 1 to " + MAX_THREADS);
        }
        var number = new AtomicInteger();
        return new GossipThreads(count, task -> thread(task, Integer.toString(number.getAndIncrement())));
    }

    /** Creates a pool with one thread for a single member. */
    static GossipThreads of(String member) {
        return new GossipThreads(1, task -> thread(task, member));
    }

    private static Thread thread(Runnable task, String name) {
        var thread = new FastThreadLocalThread(task, "dunlin-gossip-" + name);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns the event loop to assign to the next member. */
    EventLoop next() {
        return loops.next();
    }

    /**
     * Stops the threads and waits for them to terminate. Idempotent. Must not be called from one of the pool's threads.
     */
    @Override
    public void close() {
        shutdown();
        loops.terminationFuture().awaitUninterruptibly();
    }

    /** Stops the threads after their pending tasks have run, without waiting for termination. */
    @SuppressWarnings("FutureReturnValueIgnored") // close() waits on the termination future instead
    void shutdown() {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
