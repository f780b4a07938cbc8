package io.dunlin.nio.select;

import io.dunlin.tcp.sockets.internal.CallerRuns;
import java.io.IOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A selector for overlay channels and JDK channels together. Its cost depends on the number of ready channels, not on
 * the number of registered ones. A selection has these steps:
 *
 * <ol>
 *   <li>Deregister the cancelled keys.
 *   <li>Collect the keys in the {@link KeyQueue} that are ready on the overlay. They are queued again, because
 *       selection is level-triggered.
 *   <li>If any host channel is registered, collect the ready keys of the JDK's selector. Otherwise, no system call is
 *       needed.
 *   <li>If nothing is ready, sleep and start again. An internal wakeup alone never ends the selection, because
 *       frameworks such as Netty treat repeated empty selections as a broken selector.
 *   <li>Add the collected keys to the selected-key set, or pass them to the caller's action.
 * </ol>
 */
public final class OverlaySelector extends AbstractSelector {
    private final Selector host;
    private final Set<SelectionKey> hostKeys;
    private final Set<OverlayKey> keys = ConcurrentHashMap.newKeySet();
    private final Set<SelectionKey> keysView = Collections.unmodifiableSet(keys);
    private final SelectedKeys selectedKeys = new SelectedKeys();
    private final KeyQueue queue = new KeyQueue();
    private final Sleeper sleeper;
    private final AtomicBoolean isWakeupPending = new AtomicBoolean();
    private final Consumer<OverlayKey> overlayCollector = this::collectOverlay;
    private final Consumer<SelectionKey> hostCollector = this::collectHost;

    // Guarded by this selector's monitor.
    private final List<OverlayKey> batch = new ArrayList<>();
    private final List<OverlayKey> cancelled = new ArrayList<>();
    private boolean isSelecting;

    /** Creates a selector that owns the given JDK selector. */
    public OverlaySelector(SelectorProvider provider, Selector host, CallerRuns callerRuns) {
        super(provider);
        this.sleeper = new Sleeper(callerRuns);
        this.host = host;
        this.hostKeys = host.keys();
    }

    // ------------------------------------------------------------------ registration

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int ops, @Nullable Object attachment) {
        requireOpen();
        var key = new OverlayKey(this, channel, ops);
        key.attach(attachment);
        // The key is added first, because a concurrent selection may report, cancel and remove it once it has started.
        keys.add(key);
        try {
            key.start();
            requireOpen();
            return key;
        } catch (ClosedChannelException | RuntimeException e) {
            keys.remove(key);
            key.stop();
            throw rethrow(e);
        }
    }

    /**
     * Throws an exception that {@link #register} cannot declare, although its only caller does. Returning a key for a
     * closed JDK channel instead would keep the channel's descriptor open.
     */
    @SuppressWarnings("unchecked")
    private static <E extends Exception> RuntimeException rethrow(Exception e) throws E {
        throw (E) e;
    }

    @Override
    public Set<SelectionKey> keys() {
        requireOpen();
        return keysView;
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        requireOpen();
        return selectedKeys;
    }

    Selector host() {
        return host;
    }

    /** Makes the next selection check whether a key is ready on the overlay. */
    void enqueue(OverlayKey key) {
        queue.add(key);
    }

    /** Makes a blocked selection look for ready keys again, without ending it. */
    void rescan() {
        sleeper.wake();
    }

    // ------------------------------------------------------------------ selection

    @Override
    public int selectNow() throws IOException {
        return runSelection(null, 0);
    }

    @Override
    public int select() throws IOException {
        return runSelection(null, Readiness.NO_TIMEOUT);
    }

    @Override
    public int select(long timeout) throws IOException {
        return runSelection(null, toNanos(timeout));
    }

    @Override
    public int selectNow(Consumer<SelectionKey> action) throws IOException {
        return runSelection(Objects.requireNonNull(action), 0);
    }

    @Override
    public int select(Consumer<SelectionKey> action, long timeout) throws IOException {
        return runSelection(Objects.requireNonNull(action), toNanos(timeout));
    }

    private static long toNanos(long timeoutMillis) {
        if (timeoutMillis < 0) {
            throw new IllegalArgumentException("Negative timeout");
        }
        return timeoutMillis == 0 ? Readiness.NO_TIMEOUT : TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    /** Runs a selection, holding the monitors that {@link Selector} specifies. */
    private synchronized int runSelection(@Nullable Consumer<SelectionKey> action, long nanos) throws IOException {
        requireOpen();
        if (isSelecting) {
            throw new IllegalStateException("select in progress");
        }
        isSelecting = true;
        try {
            synchronized (selectedKeys) {
                collect(nanos);
                isWakeupPending.set(false);
                return action == null ? updateSelectedKeys() : consume(action);
            }
        } finally {
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).foundOps = 0;
            }
            batch.clear();
            isSelecting = false;
        }
    }

    private void collect(long nanos) throws IOException {
        boolean isTimed = nanos != 0 && nanos != Readiness.NO_TIMEOUT;
        long start = isTimed ? Timeout.now() : 0;
        long remaining = nanos;
        deregisterCancelled();
        queue.drain(overlayCollector);
        if (isComplete(remaining)) {
            pollHost();
        } else {
            do {
                sleep(remaining);
                queue.drain(overlayCollector);
                if (isTimed && batch.isEmpty()) {
                    remaining = nanos - (Timeout.now() - start);
                }
            } while (!isComplete(remaining));
        }
        deregisterCancelled();
    }

    private boolean isComplete(long remaining) {
        return !batch.isEmpty()
                || remaining <= 0
                || isWakeupPending.get()
                || Thread.currentThread().isInterrupted();
    }

    private void pollHost() throws IOException {
        if (!hostKeys.isEmpty()) {
            host.selectNow(hostCollector);
        }
    }

    private void sleep(long nanos) throws IOException {
        Selector sleepIn = hostKeys.isEmpty() ? null : host;
        sleeper.prepare(sleepIn);
        // A host channel that was attached just before the thread prepared to sleep has not woken it.
        if (!queue.isEmpty() || isWakeupPending.get() || (sleepIn == null && !hostKeys.isEmpty())) {
            sleeper.cancel();
            pollHost();
        } else {
            sleeper.sleep(sleepIn, hostCollector, nanos);
        }
    }

    private void collectOverlay(OverlayKey key) {
        int ops = key.overlayOps();
        if (ops != 0 && key.isValid()) {
            queue.add(key);
            found(key, ops);
        }
    }

    private void collectHost(SelectionKey hostKey) {
        try {
            var key = (OverlayKey) hostKey.attachment();
            int ops = hostKey.readyOps();
            if (key.passesHostScreen()) {
                found(key, ops);
            }
        } catch (CancelledKeyException e) {
            // Another thread has just cancelled the key or closed its channel, so the key is not reported.
        }
    }

    private void found(OverlayKey key, int ops) {
        if (key.foundOps == 0 && ops != 0) {
            batch.add(key);
        }
        key.foundOps |= ops;
    }

    private int updateSelectedKeys() {
        int updated = 0;
        for (int i = 0; i < batch.size(); i++) {
            OverlayKey key = batch.get(i);
            if (!key.isValid()) {
                continue;
            }
            if (selectedKeys.select(key)) {
                key.setReadyOps(key.foundOps);
                updated++;
            } else if (key.addReadyOps(key.foundOps)) {
                updated++;
            }
        }
        return updated;
    }

    private int consume(Consumer<SelectionKey> action) {
        int consumed = 0;
        for (int i = 0; i < batch.size(); i++) {
            OverlayKey key = batch.get(i);
            // An earlier action may have cancelled this key or changed its interest set.
            int ops = key.ofInterest(key.foundOps);
            if (ops != 0 && key.isValid()) {
                key.setReadyOps(ops);
                action.accept(key);
                requireOpen();
                consumed++;
            }
        }
        return consumed;
    }

    private void deregisterCancelled() throws IOException {
        Set<SelectionKey> pending = cancelledKeys();
        synchronized (pending) {
            if (pending.isEmpty()) {
                return;
            }
            pending.forEach(key -> cancelled.add((OverlayKey) key));
            pending.clear();
        }
        try {
            boolean hasHostKeys = false;
            for (OverlayKey key : cancelled) {
                key.cancelHostKey();
                hasHostKeys |= key.hasHostKey();
            }
            if (hasHostKeys) {
                // This deregisters the host keys, so their channels can be registered again or release their
                // descriptors.
                pollHost();
            }
        } finally {
            cancelled.forEach(this::remove);
            cancelled.clear();
        }
    }

    private void remove(OverlayKey key) {
        key.stop();
        selectedKeys.remove(key);
        keys.remove(key);
        if (key.channel().isRegistered()) { // The registration may have failed.
            deregister(key);
        }
    }

    @Override
    public Selector wakeup() {
        isWakeupPending.set(true);
        sleeper.wake();
        return this;
    }

    // ------------------------------------------------------------------ closing

    @Override
    protected void implCloseSelector() throws IOException {
        wakeup();
        synchronized (this) {
            synchronized (selectedKeys) {
                keys.forEach(this::remove);
                host.close();
            }
        }
    }

    private void requireOpen() {
        if (!isOpen()) {
            throw new ClosedSelectorException();
        }
    }
}
