package io.dunlin.node.host;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.linux.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The thread that has the host's sockets. It waits for all of them and for what other threads want of it, and never for one connection, so an idle one costs no more than its socket and some
 * fields.
 */
public final class HostSockets implements Runnable, AutoCloseable {
    /** The thread looks this often for what has been silent too long. */
    private static final long SWEEP = Duration.ofSeconds(5).toNanos();

    private static final long ADDRESSES_LAST = Duration.ofSeconds(1).toNanos();

    /** Datagrams that wait for the thread; more are lost, as on any network. */
    private static final int MOST_WAITING = 4 << 20;

    /** What an empty one counts for. */
    private static final int EACH = 64;

    /** The most that is read or written at once. */
    private static final int BUFFER = 1 << 17;

    private final Selector selector;
    private final LongSupplier nanoClock;
    private final ErrorLog errors;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isCalled = new AtomicBoolean();
    private final AtomicInteger waitingBytes = new AtomicInteger();
    private volatile boolean isClosed;
    private volatile boolean isAsleep;

    /** Null before it runs. */
    private volatile @Nullable Thread thread;

    /** Null before it is needed. Written by the thread. */
    private volatile @Nullable DescriptorWatch descriptors;

    // the thread's own
    private final byte[] buffer = new byte[BUFFER];
    private final Queue<Later> later = new PriorityQueue<>(Comparator.comparingLong(Later::nanos));

    private List<InetAddress> addresses = List.of();
    private long addressesRead;

    private record Later(long nanos, Runnable task) {}

    /** What has a socket here. All of it runs on the thread. */
    public interface Owner {
        /** The socket has become ready for something that was asked for. */
        void ready();

        /** Time has passed. */
        default void sweep(long nowNanos) {}

        /** Ends it at once. */
        void end();
    }

    /** Runs code in the node's own network namespace, where threads that it starts and their sockets are then. */
    @FunctionalInterface
    public interface Inside {
        /** In the one that the calling thread is in. */
        Inside HERE = new Inside() {
            @Override
            public <T> T call(Callable<T> code) throws IOException {
                return NetworkNamespace.current().call(code);
            }
        };

        <T> T call(Callable<T> code) throws IOException;
    }

    /** @param nanoClock monotonic, from any origin */
    public HostSockets(LongSupplier nanoClock, ErrorLog errors) throws IOException {
        this.selector = Selector.open();
        this.nanoClock = nanoClock;
        this.errors = errors;
    }

    /** Makes one with a thread. */
    public static HostSockets start(String node, Inside inside, LongSupplier nanoClock, ErrorLog errors)
            throws IOException {
        var sockets = new HostSockets(nanoClock, errors);
        var thread = Thread.ofPlatform().name("dunlin-host-" + node).daemon().unstarted(sockets);
        sockets.thread = thread;
        return inside.call(() -> {
            thread.start(); // where its sockets are to be
            return sockets;
        });
    }

    /** Where the sockets' owners record failures. */
    public ErrorLog errors() {
        return errors;
    }

    /** Whether the thread waits, and would have to be woken. Any thread. */
    public boolean isAsleep() {
        return isAsleep;
    }

    /** Has the thread do something soon. Any thread; it must be bounded how often. */
    public void execute(Runnable task) {
        tasks.add(task);
        if (!Thread.currentThread().equals(thread) && isCalled.compareAndSet(false, true)) {
            selector.wakeup();
        }
    }

    /**
     * The same for a datagram.
     *
     * @return false if too many wait already
     */
    public boolean execute(int bytes, Runnable task) {
        int cost = bytes + EACH;
        if (waitingBytes.addAndGet(cost) > MOST_WAITING) {
            waitingBytes.addAndGet(-cost);
            return false;
        }
        execute(() -> {
            waitingBytes.addAndGet(-cost);
            task.run();
        });
        return true;
    }

    /** Has the thread do something, and returns what came of it. Not for the thread itself. */
    public <T> T call(Callable<T> task) throws IOException {
        var future = new FutureTask<>(task);
        execute(future);
        if (isClosed) {
            close(); // the thread may have ended before it saw the task
            runTasks();
        }
        try {
            return future.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case null, default -> throw new IllegalStateException(e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is ending", e);
        }
    }

    /** Has the thread do something when some time has passed. On the thread. */
    public void after(Duration time, Runnable task) {
        later.add(new Later(now() + time.toNanos(), task));
    }

    /** Watches a socket. On the thread. */
    public SelectionKey register(SelectableChannel channel, int operations, Owner owner) throws IOException {
        channel.configureBlocking(false);
        return channel.register(selector, operations, owner);
    }

    /** Watches a socket that the JDK has no channel for, until it is {@linkplain #release released}. On the thread. */
    public void register(Pollable socket, Owner owner) throws IOException {
        DescriptorWatch watch = descriptors;
        if (watch == null) {
            watch = DescriptorWatch.start(this, errors);
            descriptors = watch;
        }
        watch.add(socket, owner);
    }

    /** Watches such a socket no more, and then closes it. On the thread. */
    public void release(Pollable socket, Runnable close) {
        DescriptorWatch watch = descriptors;
        if (watch != null) {
            watch.remove(socket, close);
        }
    }

    /** Lends room for data on its way, until the thread does something else. */
    public byte[] buffer() {
        return buffer;
    }

    /** The addresses of this host, as they were at most a second ago. On the thread. */
    public List<InetAddress> addresses() throws SocketException {
        if (addresses.isEmpty() || now() - addressesRead > ADDRESSES_LAST) {
            addresses = NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .distinct()
                    .toList();
            addressesRead = now();
        }
        return addresses;
    }

    public long now() {
        return nanoClock.getAsLong();
    }

    @Override
    public void run() {
        after(Duration.ofNanos(SWEEP), this::sweep);
        while (!isClosed) {
            try {
                select();
            } catch (IOException e) {
                errors.record("host's sockets", e);
            }
            isAsleep = false;
            isCalled.set(false); // before the look: what comes later calls again
            runTasks();
            while (!later.isEmpty() && later.element().nanos() - now() <= 0) {
                guarded(later.remove().task());
            }
        }
        owners().forEach(owner -> guarded(owner::end));
        runTasks();
        DescriptorWatch watch = descriptors;
        if (watch != null) {
            watch.close();
        }
        try {
            selector.close();
        } catch (IOException e) {
            errors.record("host's sockets", e);
        }
    }

    private synchronized void runTasks() {
        for (int i = tasks.size(); i > 0; i--) { // what these ask for has its turn after the sockets
            Runnable task = tasks.poll();
            if (task != null) {
                guarded(task);
            }
        }
    }

    private void select() throws IOException {
        if (tasks.isEmpty()) {
            isAsleep = true;
            selector.select(
                    this::ready,
                    Math.max(1, TimeUnit.NANOSECONDS.toMillis(later.element().nanos() - now())));
        } else {
            selector.selectNow(this::ready);
        }
    }

    private void ready(SelectionKey key) {
        isAsleep = false;
        guarded(((Owner) key.attachment())::ready);
    }

    private void sweep() {
        after(Duration.ofNanos(SWEEP), this::sweep);
        long now = now();
        owners().forEach(owner -> guarded(() -> owner.sweep(now)));
    }

    private List<Owner> owners() {
        DescriptorWatch watch = descriptors;
        return Stream.concat(
                        selector.keys().stream().filter(SelectionKey::isValid).map(key -> (Owner) key.attachment()),
                        watch == null ? Stream.empty() : watch.owners().stream())
                .toList();
    }

    /** One connection's failure is not the others'. */
    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            errors.record("host's sockets", e);
        }
    }

    /** Ends all sockets, and returns when they have ended. */
    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
        Thread running = thread;
        boolean isInterrupted = false;
        boolean hasEnded = false;
        while (running != null && !hasEnded) {
            try {
                running.join();
                DescriptorWatch watch = descriptors;
                if (watch != null) {
                    watch.join();
                }
                hasEnded = true;
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
