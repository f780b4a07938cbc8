package io.dunlin.node.edge.host;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Uninterruptibly;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.firewall.FilteredSockets;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.io.linux.internal.SocketGroup;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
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
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The portable event loop for the host's sockets. Its own thread multiplexes all sockets and the tasks that other
 * threads submit. It never blocks on a single connection, so an idle connection costs only its socket and a few fields.
 */
public final class HostSockets implements EventLoop {
    /** The interval between sweeps for idle flows, in nanoseconds. */
    private static final long SWEEP_INTERVAL = Duration.ofSeconds(5).toNanos();

    private static final long ADDRESS_CACHE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Selector selector;
    private final LongSupplier nanoClock;
    private final ErrorLog errors;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isWakeupPending = new AtomicBoolean();
    private final TaskLanes lanes;
    private volatile FilteredSockets filtered = new FilteredSockets();
    private volatile boolean isClosed;
    private volatile boolean isAsleep;

    /** The event loop's thread, or null before it has been started. */
    private volatile @Nullable Thread thread;

    /** The poller for non-JDK sockets, or null until it is needed. Written by the event loop's thread. */
    private volatile @Nullable DescriptorWatch descriptors;

    // Confined to the event loop's thread.
    private final Memory memory = Memory.allocate(BUFFER_SIZE);
    private final ByteBuffer buffer = memory.segment().asByteBuffer();
    private final Queue<Runnable> lastTasks = new ArrayDeque<>();
    private final Queue<Signal> deferredSignals = new ArrayDeque<>();
    private final Queue<TimerTask> timers = new PriorityQueue<>(Comparator.comparingLong(TimerTask::nanos));

    private List<InetAddress> addresses = List.of();
    private long addressesRead;
    private long nextSweepNanos;

    private record TimerTask(long nanos, Runnable task) {}

    private static final class WatchedChannel extends WatchedSocket {
        private final SelectionKey key;

        WatchedChannel(SelectionKey key, TaskLane lane, Handler handler) {
            super(lane, handler);
            this.key = key;
        }

        @Override
        void poll(int next) throws ClosedChannelException {
            if (!key.isValid()) {
                throw new ClosedChannelException();
            }
            key.interestOps(next);
        }

        @Override
        boolean isOpen() {
            return key.isValid();
        }
    }

    /**
     * Runs code in the node's own network namespace. Threads that the code starts, and their sockets, inherit that
     * namespace.
     */
    @FunctionalInterface
    public interface NamespaceRunner {
        /** Runs code in the namespace of the calling thread. */
        NamespaceRunner CURRENT = new NamespaceRunner() {
            @Override
            public <T> T call(Callable<T> code) throws IOException {
                return NetworkNamespace.current().call(code);
            }
        };

        <T> T call(Callable<T> code) throws IOException;
    }

    /**
     * Creates an event loop without starting its thread.
     *
     * @param nanoClock a monotonic clock with an arbitrary origin
     */
    public HostSockets(LongSupplier nanoClock, ErrorLog errors) throws IOException {
        this.selector = Selector.open();
        this.nanoClock = nanoClock;
        this.errors = errors;
        this.lanes = new TaskLanes(this, nanoClock);
    }

    public static HostSockets start(String node, NamespaceRunner namespace, LongSupplier nanoClock, ErrorLog errors)
            throws IOException {
        var sockets = new HostSockets(nanoClock, errors);
        Loop loop = errors.supervisor()
                .loop("dunlin-host-sockets-" + node, Loop.OnFailure.RESTART, sockets::serve)
                .onExit(sockets::closeAll);
        sockets.thread = loop.thread();
        sockets.nextSweepNanos = sockets.now() + SWEEP_INTERVAL;
        return namespace.call(() -> {
            loop.start(); // The new thread inherits the node's network namespace, so its sockets are opened there.
            return sockets;
        });
    }

    @Override
    public ErrorLog errors() {
        return errors;
    }

    /** Returns whether the event loop is blocked, because an inline write then avoids waking it. */
    @Override
    public boolean prefersInlineWrites() {
        return isAsleep;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!isCurrentThread() && isWakeupPending.compareAndSet(false, true)) {
            selector.wakeup();
        }
    }

    @Override
    public void executeLast(Runnable task) {
        lastTasks.add(task);
    }

    @Override
    public TaskLane laneOf(NetworkShares network) {
        return lanes.of(network);
    }

    @Override
    public boolean isCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    @Override
    public <T> T call(Callable<T> task) throws IOException {
        var future = new FutureTask<>(task);
        execute(future);
        if (isClosed) {
            close(); // The event loop's thread may have exited before it saw the task.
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
            throw new IOException("the node is shutting down", e);
        }
    }

    @Override
    public void schedule(Duration time, Runnable task) {
        timers.add(new TimerTask(now() + time.toNanos(), task));
    }

    @Override
    public ListeningSocket listen(InetSocketAddress address, int backlog, TaskLane lane, Handler handler)
            throws IOException {
        return new ChannelListener(this, address, backlog, lane, handler);
    }

    /** Sets what the host's firewall knows about the node's sockets. Thread-safe. */
    public void filterWith(FilteredSockets sockets) {
        filtered = sockets;
    }

    /** Opens a socket on behalf of a workload, so that the host's firewall can recognize it. */
    public <T> T openEgress(SocketGroup.Opener<T> opener) throws IOException {
        return filtered.openEgress(opener);
    }

    /** Registers a channel. Must be called on the event loop's thread. */
    public WatchedSocket register(SelectableChannel channel, int operations, TaskLane lane, Handler handler)
            throws IOException {
        channel.configureBlocking(false);
        var watched = new WatchedChannel(channel.register(selector, 0), lane, handler);
        watched.key.attach(watched);
        watched.watch(operations);
        return watched;
    }

    /**
     * Closes a registered channel, and frees its port before it returns. The JDK alone would keep the socket bound until the
     * next select, so that binding the port again in the same turn would fail. Must be called on the event loop's thread.
     */
    public void unbind(SelectableChannel channel) throws IOException {
        channel.close();
        if (selector.isOpen()) {
            selector.selectNow(this::ready); // Handlers are only queued here, so none runs inside its caller.
            isWakeupPending.set(false); // The select has consumed any wakeup.
        }
    }

    /**
     * Registers a native socket that has no JDK channel. The socket is polled until it is {@linkplain #release
     * released}. Must be called on the event loop's thread.
     */
    public void register(Pollable socket, Handler handler) throws IOException {
        DescriptorWatch watch = descriptors;
        if (watch == null) {
            watch = DescriptorWatch.start(this, errors);
            descriptors = watch;
        }
        watch.add(socket, handler);
    }

    /**
     * Unregisters a native socket that has no JDK channel, and then closes it. Must be called on the event loop's
     * thread.
     */
    public void release(Pollable socket, Runnable close) {
        DescriptorWatch watch = descriptors;
        if (watch != null) {
            watch.remove(socket, close);
        }
    }

    @Override
    public ByteBuffer buffer() {
        return buffer.clear();
    }

    /** Returns the memory of {@link #buffer}. */
    public Memory bufferMemory() {
        return memory;
    }

    /**
     * Returns a signal that this loop raises only at the end of a turn, so that a worker wakes once for all of the turn's
     * packets. Other threads raise it at once. Thread-safe.
     */
    public Signal batched(Signal signal) {
        return () -> {
            if (!isCurrentThread()) {
                signal.raise();
            } else if (!deferredSignals.contains(signal)) {
                deferredSignals.add(signal);
            }
        };
    }

    private void raiseDeferredSignals() {
        while (!deferredSignals.isEmpty()) {
            deferredSignals.remove().raise();
        }
    }

    /** Returns the addresses of this host, cached for at most a second. Must be called on the event loop's thread. */
    public List<InetAddress> addresses() throws SocketException {
        if (addresses.isEmpty() || now() - addressesRead > ADDRESS_CACHE_NANOS) {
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

    /** Ends the handlers, and releases the selector. The loop's thread does this when it ends. */
    public void closeAll() {
        handlers().forEach(handler -> runSafely(handler::end));
        runTasks();
        DescriptorWatch watch = descriptors;
        if (watch != null) {
            watch.close();
        }
        try {
            selector.close();
        } catch (IOException e) {
            errors.record("host sockets", e);
        }
    }

    private synchronized void runTasks() {
        int last = lastTasks.size();
        for (int i = tasks.size(); i > 0; i--) { // Tasks that are submitted during this loop run after the next select.
            Runnable task = tasks.poll();
            if (task != null) {
                runSafely(task);
                raiseDeferredSignals();
            }
        }
        for (; last > 0; last--) {
            runSafely(lastTasks.remove());
            raiseDeferredSignals();
        }
    }

    private boolean serve() {
        try {
            select();
        } catch (IOException e) {
            errors.record("host sockets", e);
        }
        isAsleep = false;
        // Clear the flag first, so that any task submitted later wakes the selector again.
        isWakeupPending.set(false);
        runTasks();
        while (!timers.isEmpty() && timers.element().nanos() - now() <= 0) {
            runSafely(timers.remove().task());
        }
        if (nextSweepNanos - now() <= 0) {
            sweep();
        }
        raiseDeferredSignals();
        return !isClosed;
    }

    private void select() throws IOException {
        if (tasks.isEmpty() && lastTasks.isEmpty()) {
            isAsleep = true;
            long now = now();
            long wait = Math.min(
                    nextSweepNanos - now,
                    timers.isEmpty() ? Long.MAX_VALUE : timers.element().nanos() - now);
            selector.select(this::ready, Math.max(1, TimeUnit.NANOSECONDS.toMillis(wait)));
        } else {
            selector.selectNow(this::ready);
        }
    }

    private void ready(SelectionKey key) {
        isAsleep = false;
        try {
            var _ = ((WatchedSocket) key.attachment()).onReady();
        } catch (IOException | RuntimeException | Error e) {
            errors.record("host sockets", e);
        }
    }

    private void sweep() {
        long now = now();
        nextSweepNanos = now + SWEEP_INTERVAL;
        handlers().forEach(handler -> runSafely(() -> handler.sweep(now)));
    }

    @Override
    public List<Handler> handlers() {
        if (!selector.isOpen()) {
            return List.of();
        }
        DescriptorWatch watch = descriptors;
        return Stream.concat(
                        selector.keys().stream()
                                .filter(key -> key.isValid() && key.attachment() != null)
                                .map(key -> ((WatchedSocket) key.attachment()).handler()),
                        watch == null ? Stream.empty() : watch.handlers().stream())
                .toList();
    }

    @Override
    public void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            errors.record("host sockets", e);
        }
    }

    /** Closes all sockets and waits for the event loop to exit. */
    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
        Thread running = thread;
        if (running != null) {
            Uninterruptibly.join(running);
            DescriptorWatch watch = descriptors;
            if (watch != null) {
                watch.join();
            }
        }
    }
}
