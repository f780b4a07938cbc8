package io.dunlin.gossip;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.callbacks.CallbackThread;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.loop.LoopClock;
import io.dunlin.gossip.transport.internal.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pool of threads shared by members in one JVM. Each member runs on one thread of the pool; without a pool, each
 * member has its own thread. One thread can serve several hundred idle members. The members of one thread also share the
 * thread that calls their {@linkplain GossipListener listeners}, so a listener that blocks delays the others.
 */
public final class GossipThreads implements AutoCloseable {
    private static final int MAX_THREADS = 64;
    private static final Duration LISTENER_TIMEOUT = Duration.ofSeconds(2);

    /** The memory for each kind of event that waits for a listener, in bytes. */
    private static final long LISTENER_BUDGET =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

    private final List<Pair> pairs;
    private final AtomicInteger assigned = new AtomicInteger();

    // Guarded by this.
    private final Set<ProtocolThread> members = new HashSet<>();
    private boolean isClosed;

    /** An event loop, and the thread for the listeners of its members. */
    record Pair(EventLoop loop, Clock clock, CallbackThread listeners) {
        void shutdown() {
            loop.shutdown();
            listeners.shutdown();
        }
    }

    private GossipThreads(List<Pair> pairs) {
        this.pairs = List.copyOf(pairs);
    }

    /** Starts a pool of daemon threads named {@code dunlin-gossip-<number>}. */
    public static GossipThreads start(int count) {
        if (count < 1 || count > MAX_THREADS) {
            throw new IllegalArgumentException("invalid thread count " + count + ": expected 1 to " + MAX_THREADS);
        }
        var pairs = new ArrayList<Pair>();
        var supervisor = Supervisor.standalone();
        try {
            while (pairs.size() < count) {
                pairs.add(startPair(Integer.toString(pairs.size()), supervisor));
            }
            return new GossipThreads(pairs);
        } catch (IOException e) {
            throw new IllegalStateException("cannot start " + count + " gossip threads: " + e.getMessage(), e);
        } finally {
            if (pairs.size() < count) {
                pairs.forEach(Pair::shutdown);
            }
        }
    }

    /** Starts a pool with one thread for a single member. */
    static GossipThreads of(String member, Supervisor supervisor) throws IOException {
        return new GossipThreads(List.of(startPair(member, supervisor)));
    }

    private static Pair startPair(String suffix, Supervisor supervisor) throws IOException {
        String name = "dunlin-gossip-" + suffix;
        EventLoop loop = EventLoop.start(name, System::nanoTime, supervisor);
        var clock = new LoopClock(loop, System::currentTimeMillis);
        return new Pair(
                loop,
                clock,
                new CallbackThread(name + "-listener", clock, supervisor, LISTENER_BUDGET, LISTENER_TIMEOUT));
    }

    /** Returns the threads to assign to the next member. */
    Pair next() {
        return pairs.get(Math.floorMod(assigned.getAndIncrement(), pairs.size()));
    }

    synchronized void add(ProtocolThread member) {
        if (isClosed) {
            throw new IllegalStateException("the gossip threads are closed");
        }
        members.add(member);
    }

    synchronized void remove(ProtocolThread member) {
        members.remove(member);
    }

    /** Closes the members that are still running, stops the threads, and waits for the protocol's to end. Idempotent. */
    @Override
    public void close() {
        List<ProtocolThread> running;
        synchronized (this) {
            isClosed = true;
            running = List.copyOf(members);
        }
        running.forEach(ProtocolThread::close);
        pairs.forEach(Pair::shutdown);
        for (Pair pair : pairs) {
            if (!pair.loop().inEventLoop()) {
                pair.loop().awaitTermination();
            }
        }
    }
}
