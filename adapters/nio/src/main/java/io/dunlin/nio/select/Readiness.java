package io.dunlin.nio.select;

import io.dunlin.tcp.sockets.internal.CallerRuns;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects one channel to its selectors and to the threads that are blocked on it. Thread-safe.
 *
 * <p>A channel has up to two sources of readiness, and is ready if either source is:
 * <ul>
 *   <li>The overlay. The channel {@linkplain #publish publishes} its ready operations whenever they may have changed,
 *       so a selector reads them without acquiring the socket stack's lock.
 *   <li>The host. The channel {@linkplain #attachHost attaches} a JDK channel, and its keys register that channel with
 *       the JDK's selector.
 * </ul>
 */
public final class Readiness {
    /** The timeout of a wait that has no time limit. */
    public static final long NO_TIMEOUT = Long.MAX_VALUE;

    private static final int INPUT = SelectionKey.OP_READ | SelectionKey.OP_ACCEPT;
    private static final OverlayKey[] NO_KEYS = {};

    private final CallerRuns callerRuns;
    private final Object lock = new Object();
    private volatile int readyOps;
    private volatile int heldOps;
    private volatile @Nullable BooleanSupplier hostScreen;

    // Written under the lock.
    private volatile OverlayKey[] keys = NO_KEYS;
    private volatile @Nullable SelectableChannel host;
    private volatile @Nullable Sleeper reader;
    private volatile @Nullable Sleeper writer;
    private volatile boolean isClosed;
    private volatile int maskedHostOps;

    /** Counts the changes to the host channel and its mask, so that a thread that is about to sleep can detect one. */
    private volatile int hostChanges;

    public Readiness(CallerRuns callerRuns) {
        this.callerRuns = callerRuns;
    }

    /**
     * Sets the operations that are ready on the overlay, as {@link SelectionKey} bits. They stay ready until the next
     * call. Calls must not overlap, so callers hold the socket stack's lock. Does not block or allocate.
     */
    public void publish(int ops) {
        int previous = readyOps;
        if (ops == previous) {
            return;
        }
        readyOps = ops;
        int added = ops & ~previous;
        if (added == 0) {
            return;
        }
        for (OverlayKey key : keys) {
            key.onReady(added);
        }
        if ((added & INPUT) != 0) {
            wake(reader);
        }
        if ((added & ~INPUT) != 0) {
            wake(writer);
        }
    }

    /** Returns the operations that are ready on the overlay. */
    public int readyOps() {
        return readyOps;
    }

    /**
     * Adds a JDK channel as a source of readiness, also for existing keys. The JDK channel must be non-blocking
     * whenever the owning channel is, and whenever {@link #await} is called. May be called only once. The owning
     * channel remains responsible for closing the JDK channel.
     */
    public void attachHost(SelectableChannel channel) {
        synchronized (lock) {
            host = channel;
            hostChanges++;
        }
        for (OverlayKey key : keys) {
            key.onHostAttached(channel);
        }
        wake(reader);
        wake(writer);
    }

    /** Sets a test that a selector runs when the host channel is ready. It reports the channel only if the test passes. */
    public void screenHost(BooleanSupplier screen) {
        hostScreen = screen;
    }

    boolean passesHostScreen() {
        BooleanSupplier screen = hostScreen;
        return screen == null || screen.getAsBoolean();
    }

    /** Keeps operations ready for selectors until the next call, because the screen has taken their event from the host. */
    public void hold(int ops) {
        heldOps = ops;
        for (OverlayKey key : keys) {
            key.onReady(ops);
        }
    }

    int heldOps() {
        return heldOps;
    }

    /** Ignores the host channel's readiness for the given operations until the next call. Does not block. */
    public void maskHost(int ops) {
        if (ops == maskedHostOps) {
            return;
        }
        synchronized (lock) {
            maskedHostOps = ops;
            hostChanges++;
        }
        for (OverlayKey key : keys) {
            key.onHostMaskChanged();
        }
        wake(reader);
        wake(writer);
    }

    int maskedHostOps() {
        return maskedHostOps;
    }

    /**
     * Blocks until an operation may be ready on either network, the timeout elapses, the thread is interrupted or this
     * object is closed. May return spuriously, and leaves the interrupt status unchanged. One thread at a time may wait
     * to read or accept, and one to write or connect.
     *
     * @param op one {@link SelectionKey} bit
     * @param nanos the timeout, or {@link #NO_TIMEOUT}
     */
    void await(int op, long nanos) throws IOException {
        Sleeper sleeper = sleeper(op);
        int changes = hostChanges;
        SelectableChannel channel = host;
        try {
            Selector selector = channel == null ? null : watch(sleeper, channel, op);
            sleeper.prepare(selector);
            if ((readyOps & op) != 0 || isClosed || hostChanges != changes) {
                sleeper.cancel();
            } else {
                sleeper.sleep(selector, _ -> {}, nanos);
            }
        } catch (ClosedSelectorException | ClosedChannelException e) {
            // The channel is being closed, which the caller detects when it retries its operation.
            sleeper.cancel();
        }
    }

    private Sleeper sleeper(int op) {
        boolean isInput = (op & INPUT) != 0;
        Sleeper sleeper = isInput ? reader : writer;
        if (sleeper == null) {
            sleeper = new Sleeper(callerRuns);
            synchronized (lock) {
                if (isInput) {
                    reader = sleeper;
                } else {
                    writer = sleeper;
                }
            }
        }
        return sleeper;
    }

    /** Returns the sleeper's own JDK selector, with the host channel registered for the given operation. */
    private Selector watch(Sleeper sleeper, SelectableChannel channel, int op) throws IOException {
        synchronized (lock) {
            if (isClosed) {
                throw new ClosedChannelException();
            }
            Selector selector = sleeper.selector();
            if (selector == null) {
                selector = channel.provider().openSelector();
                sleeper.use(selector);
            }
            channel.register(selector, op & ~maskedHostOps);
            return selector;
        }
    }

    /**
     * Ends current and future waits. The owning channel calls this method before it closes its JDK channel, so that the
     * descriptor is released immediately.
     */
    public void close() throws IOException {
        synchronized (lock) {
            isClosed = true;
        }
        try {
            release(reader);
        } finally {
            release(writer);
        }
    }

    private static void release(@Nullable Sleeper sleeper) throws IOException {
        wake(sleeper);
        Selector selector = sleeper == null ? null : sleeper.selector();
        if (selector != null) {
            selector.close();
        }
    }

    private static void wake(@Nullable Sleeper sleeper) {
        if (sleeper != null) {
            sleeper.wake();
        }
    }

    /** Adds a key, and returns the JDK channel that the key must watch, if one is already attached. */
    @Nullable
    SelectableChannel add(OverlayKey key) {
        synchronized (lock) {
            OverlayKey[] grown = Arrays.copyOf(keys, keys.length + 1);
            grown[keys.length] = key;
            keys = grown;
            return host;
        }
    }

    void remove(OverlayKey key) {
        synchronized (lock) {
            keys = keys.length == 1 && keys[0].equals(key)
                    ? NO_KEYS
                    : Arrays.stream(keys).filter(other -> !other.equals(key)).toArray(OverlayKey[]::new);
        }
    }
}
