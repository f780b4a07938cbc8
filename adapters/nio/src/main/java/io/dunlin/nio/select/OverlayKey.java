package io.dunlin.nio.select;

import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectionKey;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A channel's registration with an {@link OverlaySelector}. If the channel is a JDK channel or has attached one, the
 * key mirrors its interest set and its cancellation to a <em>host key</em> in the JDK's selector. Thread-safe.
 */
final class OverlayKey extends AbstractSelectionKey {
    private final OverlaySelector selector;
    private final SelectableChannel channel;

    /** Null if the channel is one of the JDK's. */
    private final @Nullable Readiness readiness;

    /** Null unless the channel is one of the JDK's. */
    private final @Nullable CloseGuard guard;

    private final Object lock = new Object();

    // Written under the lock.
    private volatile int interestOps;
    private volatile @Nullable SelectionKey hostKey;

    /** Whether the key is in the selector's {@link KeyQueue}. */
    final AtomicBoolean isQueued = new AtomicBoolean();

    /** The next key in the {@link KeyQueue}. */
    @Nullable
    OverlayKey next;

    // Confined to the thread that is selecting, except that any thread may read a stale ready set, as with the JDK.
    private int readyOps;

    /** The operations that the current selection has found ready. Nonzero while the key is in the selector's batch. */
    int foundOps;

    OverlayKey(OverlaySelector selector, SelectableChannel channel, int ops) {
        this.selector = selector;
        this.channel = channel;
        this.readiness = channel instanceof OverlaySelectable own ? own.readiness() : null;
        this.guard = readiness == null ? new CloseGuard(this, channel.provider()) : null;
        this.interestOps = ops;
    }

    /**
     * Subscribes to the channel's sources of readiness.
     *
     * @throws ClosedChannelException if the channel is one of the JDK's, and has just been closed
     */
    void start() throws ClosedChannelException {
        if (guard != null) {
            guard.install();
            synchronized (lock) {
                hostKey = channel.register(selector.host(), interestOps, this);
            }
        }
        SelectableChannel attached = readiness == null ? null : readiness.add(this);
        if (attached != null) {
            watch(attached);
        }
        if (overlayOps() != 0) {
            selector.enqueue(this);
        }
    }

    /** Unsubscribes from the channel's sources of readiness. */
    void stop() {
        if (readiness != null) {
            readiness.remove(this);
        }
        if (guard != null) {
            guard.removeKeys();
        }
    }

    private void watch(SelectableChannel host) {
        synchronized (lock) {
            if (hostKey == null && isValid()) {
                try {
                    hostKey = host.register(selector.host(), hostInterest(), this);
                } catch (ClosedChannelException | ClosedSelectorException e) {
                    // The thread that is closing the channel or the selector also cancels this key.
                }
            }
        }
    }

    void onHostAttached(SelectableChannel host) {
        watch(host);
        selector.rescan();
    }

    private int hostInterest() {
        return readiness == null ? interestOps : interestOps & ~readiness.maskedHostOps();
    }

    void onHostMaskChanged() {
        try {
            update(~0, 0);
        } catch (CancelledKeyException e) {
            // A cancelled key has no interest set to update.
        }
        selector.rescan();
    }

    void onReady(int ops) {
        if ((ops & interestOps) != 0) {
            selector.enqueue(this);
            selector.rescan();
        }
    }

    /** Returns the operations of the interest set that are ready on the overlay, or held. */
    int overlayOps() {
        return readiness == null ? 0 : (readiness.readyOps() | readiness.heldOps()) & interestOps;
    }

    boolean passesHostScreen() {
        return readiness == null || readiness.passesHostScreen();
    }

    boolean hasHostKey() {
        return hostKey != null;
    }

    @Override
    public SelectableChannel channel() {
        return channel;
    }

    /**
     * Returns the selector. {@link #cancel} is final, and this is the only overridable method that it calls, so this is
     * also where a cancellation reaches the host key. That cannot wait for the next selection, because a channel may be
     * put into blocking mode as soon as its key is cancelled.
     */
    @Override
    public Selector selector() {
        if (!isValid()) {
            if (guard != null) {
                guard.removeKeys();
            }
            cancelHostKey();
        }
        return selector;
    }

    void cancelHostKey() {
        SelectionKey current;
        synchronized (lock) {
            current = hostKey;
        }
        if (current != null) {
            current.cancel();
        }
    }

    @Override
    public int interestOps() {
        requireValid();
        return interestOps;
    }

    @Override
    public SelectionKey interestOps(int ops) {
        requireValid();
        requireSupported(ops);
        if (ops != interestOps) {
            update(0, ops);
        }
        return this;
    }

    @Override
    public int interestOpsOr(int ops) {
        requireValid();
        requireSupported(ops);
        return update(~0, ops);
    }

    @Override
    public int interestOpsAnd(int ops) {
        requireValid();
        return update(ops, 0);
    }

    /** Atomically changes the interest set, and returns its previous value. */
    private int update(int kept, int added) {
        int previous;
        synchronized (lock) {
            previous = interestOps;
            int ops = (previous & kept) | added;
            interestOps = ops;
            SelectionKey current = hostKey;
            if (current != null) {
                current.interestOps(hostInterest());
            }
        }
        if (overlayOps() != 0) {
            selector.enqueue(this);
            // An event that arrived while this thread was queuing the key may have woken the selector too early.
            // As with the JDK, operations that were just added do not affect a selection in progress.
            if ((overlayOps() & previous) != 0) {
                selector.rescan();
            }
        }
        return previous;
    }

    @Override
    public int readyOps() {
        requireValid();
        return readyOps;
    }

    void setReadyOps(int ops) {
        readyOps = ops;
    }

    /** Adds operations to the ready set, and returns whether it changed. */
    boolean addReadyOps(int ops) {
        int previous = readyOps;
        readyOps = previous | ops;
        return readyOps != previous;
    }

    /** Returns the given operations without those that have been removed from the interest set. */
    int ofInterest(int ops) {
        return ops & interestOps;
    }

    private void requireValid() {
        if (!isValid()) {
            throw new CancelledKeyException();
        }
    }

    private void requireSupported(int ops) {
        if ((ops & ~channel.validOps()) != 0) {
            throw new IllegalArgumentException(
                    "Invalid interest set " + ops + ": expected a subset of " + channel.validOps());
        }
    }

    @Override
    public String toString() {
        return "channel=" + channel
                + (isValid() ? ", interestOps=" + interestOps + ", readyOps=" + readyOps : ", invalid");
    }
}
