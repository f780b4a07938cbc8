package io.dunlin.netty;

import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.util.concurrent.ThreadAwareExecutor;
import io.netty.util.concurrent.Ticker;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A Netty I/O handler that lets an event loop serve the overlay channels of one endpoint:
 * <pre>{@code
 * var group = new MultiThreadIoEventLoopGroup(OverlayIoHandler.newFactory(endpoint.socketHost()));
 * new Bootstrap().group(group).channel(OverlaySocketChannel.class).disableResolver() ...
 * new ServerBootstrap().group(group).channel(OverlayServerSocketChannel.class) ...
 * }</pre>
 *
 * <p>The loop sleeps until a channel's TCP state changes or a task is submitted. Closing the endpoint closes the
 * channels, but does not shut down the group.
 */
public final class OverlayIoHandler implements IoHandler {
    private final SocketStack host;
    private final ThreadAwareExecutor loop;

    /** The registered channels. Confined to the event loop, as is {@link #round}. */
    private final Set<Registration> registrations = new HashSet<>();

    /** The channels with a pending event. Any thread may add to this queue, but only the event loop drains it. */
    private final Queue<Registration> changed = new ConcurrentLinkedQueue<>();

    /**
     * The event loop's thread while it sleeps. The loop writes this field before it checks for events and tasks, and other
     * threads read it after adding one. This ordering prevents lost wakeups.
     */
    private final AtomicReference<@Nullable Thread> sleeper = new AtomicReference<>();

    private long round;

    private OverlayIoHandler(SocketStack host, ThreadAwareExecutor loop) {
        this.host = host;
        this.loop = loop;
    }

    /**
     * Returns an I/O handler factory for creating an event loop group. The group's channels connect and listen through
     * the given socket stack.
     */
    public static IoHandlerFactory newFactory(SocketHost host) {
        return loop -> new OverlayIoHandler(SocketStack.of(host), loop);
    }

    @Override
    public int run(IoHandlerContext context) {
        Ticker clock = Ticker.systemTicker();
        sleeper.set(Thread.currentThread());
        if (context.canBlock() && changed.isEmpty()) {
            LockSupport.parkNanos(this, context.delayNanos(clock.initialNanoTime() + clock.nanoTime()));
            var _ = Thread.interrupted(); // Clear the interrupt status, or parkNanos would always return immediately.
            host.callerRuns().wakeOthers();
        }
        sleeper.set(null);
        if (!context.shouldReportActiveIoTime()) {
            return handleChanged();
        }
        long began = clock.nanoTime();
        int handled = handleChanged();
        context.reportActiveIoTime(clock.nanoTime() - began);
        return handled;
    }

    /**
     * Delivers at most one event to each channel whose state has changed. If a channel's state changes again in the
     * meantime, that event is deferred until the event loop has run its pending tasks.
     */
    private int handleChanged() {
        round++;
        int handled = 0;
        Registration next = changed.peek();
        while (next != null && next.lastRound != round) {
            changed.remove();
            next.lastRound = round;
            next.deliver();
            handled++;
            next = changed.peek();
        }
        return handled;
    }

    @Override
    public void wakeup() {
        Thread thread = sleeper.get() == null ? null : sleeper.getAndSet(null);
        if (thread != null) {
            host.callerRuns().wake(thread); // A worker does this only when it has released the stack's lock.
        }
    }

    @Override
    public IoRegistration register(IoHandle handle) {
        if (!(handle instanceof OverlayIoHandle overlayHandle)) {
            throw new IllegalArgumentException(
                    "not an overlay channel: " + handle.getClass().getName());
        }
        var registration = new Registration(overlayHandle);
        registrations.add(registration);
        overlayHandle.registered();
        return registration;
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> handleType) {
        return OverlayIoHandle.class.isAssignableFrom(handleType);
    }

    @Override
    public void prepareToDestroy() {
        List.copyOf(registrations).forEach(each -> each.handle.close());
    }

    /** The registration of one channel with this event loop. */
    private final class Registration implements IoRegistration {
        private final OverlayIoHandle handle;
        private final AtomicBoolean isChanged = new AtomicBoolean();
        private final AtomicBoolean isCancelled = new AtomicBoolean();
        private long lastRound;

        Registration(OverlayIoHandle handle) {
            this.handle = handle;
        }

        /** Schedules a check of the channel's TCP state. Thread-safe and non-blocking. */
        @Override
        public long submit(IoOps ops) {
            if (!isChanged.getAndSet(true)) {
                changed.add(this);
                wakeup();
            }
            return 0;
        }

        void deliver() {
            // Clear the flag before handling the event, so that any later state change triggers a new event.
            isChanged.set(false);
            if (isValid()) {
                handle.handle(this, OverlayIoHandle.Change.ANY);
            }
        }

        /** Returns the {@link SocketStack}. */
        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
        public <T> T attachment() {
            return (T) host;
        }

        @Override
        public boolean isValid() {
            return !isCancelled.get();
        }

        @Override
        public boolean cancel() {
            if (isCancelled.getAndSet(true)) {
                return false;
            }
            if (loop.isExecutorThread(Thread.currentThread())) {
                remove();
            } else {
                loop.execute(this::remove);
            }
            return true;
        }

        private void remove() {
            registrations.remove(this);
            handle.unregistered();
        }
    }
}
