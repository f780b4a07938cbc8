package io.dunlin.vxlan.io.internal;

import io.dunlin.vxlan.io.Pollable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** A portable poller based on the JDK's selector, for {@link NioUdpSocket}, {@link TcpChannels} and in-memory sources. */
public final class NioPoller implements Poller {
    private static final Duty REMOVED = _ -> 0;

    private static final int RUNNING = 0;
    private static final int WAITING = 1;
    private static final int RAISED = 2;

    /** Lets {@link #raise} skip the system call unless the worker waits. {@code EpollPoller} shows why no wakeup is lost. */
    private final AtomicInteger phase = new AtomicInteger(RUNNING);

    private final Selector selector;
    private final List<Source> sources = new ArrayList<>();
    private final List<Source> ready = new ArrayList<>();

    private static final class Source {
        private final Pollable pollable;
        private Duty duty;

        Source(Pollable pollable, Duty duty) {
            this.pollable = pollable;
            this.duty = duty;
        }
    }

    /** Opens a selector, which {@link #close} releases. */
    public NioPoller() throws IOException {
        selector = Selector.open();
    }

    @Override
    public void add(Pollable source, Duty duty) throws IOException {
        Objects.requireNonNull(source, "source");
        Objects.requireNonNull(duty, "duty");
        if (!selector.isOpen()) {
            throw new IllegalStateException("the poller is closed");
        }
        if (source.descriptor() != Pollable.NO_DESCRIPTOR) {
            throw new IllegalArgumentException("the NIO poller does not support native file descriptors");
        }
        if (source instanceof NioUdpSocket socket) {
            socket.channel().register(selector, SelectionKey.OP_READ, (Runnable) socket::markReady);
        } else if (source instanceof TcpChannels channels) {
            channels.selectWith(selector);
        }
        sources.add(new Source(source, duty));
        source.signalTo(this);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // sources are compared by identity
    public void remove(Pollable source) throws IOException {
        for (Source each : sources) {
            if (each.pollable == source) {
                each.duty = REMOVED; // in case a caller is still iterating over the last poll's ready sources
            }
        }
        sources.removeIf(each -> each.pollable == source);
        if (source instanceof NioUdpSocket socket) {
            SelectionKey key = socket.channel().keyFor(selector);
            if (key != null) {
                key.cancel();
                selector.selectNow(NioPoller::markReady);
            }
        }
    }

    @Override
    public int poll(long timeoutNanos) throws IOException {
        boolean mayWait = timeoutNanos != 0 && !collect() && phase.compareAndSet(RUNNING, WAITING);
        if (!mayWait) {
            selector.selectNow(NioPoller::markReady);
        } else if (timeoutNanos < 0) {
            selector.select(NioPoller::markReady);
        } else {
            selector.select(NioPoller::markReady, Math.max(1, timeoutNanos / 1_000_000));
        }
        phase.getAndSet(RUNNING);
        collect();
        return ready.size();
    }

    /** Tells a key's source that it is ready. */
    private static void markReady(SelectionKey key) {
        ((Runnable) key.attachment()).run();
    }

    /** Collects the ready sources and returns whether there are any. */
    private boolean collect() {
        ready.clear();
        for (int i = 0; i < sources.size(); i++) {
            Source source = sources.get(i);
            if (source.pollable.isReady()) {
                ready.add(source);
            }
        }
        return !ready.isEmpty();
    }

    @Override
    public Duty ready(int index) {
        return ready.get(index).duty;
    }

    @Override
    public void raise() {
        if (phase.getAndSet(RAISED) == WAITING) {
            selector.wakeup();
        }
    }

    @Override
    public void close() {
        try {
            selector.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the selector", e);
        }
    }
}
