package io.dunlin.ipsec.rotation.internal;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs each call of a {@link Rotation} alone and to its end. Overlapping or half-finished calls could create two
 * associations with the same key, so the former are refused, and an exception from the outlet waits until the call ends.
 */
final class CallGuard implements Outlet {
    private final Outlet outlet;
    private final AtomicBoolean isInCall = new AtomicBoolean();
    private boolean isClosed;
    private boolean wasInterrupted;
    private @Nullable RuntimeException failure;
    private @Nullable KeyRing unstored;
    private @Nullable AssociationTable unpublished;

    CallGuard(Outlet outlet) {
        this.outlet = outlet;
    }

    /** Runs a call, and then throws the first exception that the outlet threw during it. */
    void run(Runnable call) {
        if (!isInCall.compareAndSet(false, true)) {
            throw new IllegalStateException("another call of this Rotation is in progress:"
                    + " expected calls from one thread at a time, and none from its Outlet");
        }
        try {
            if (isClosed) {
                throw new IllegalStateException("this Rotation has been closed");
            }
            call.run();
            if (failure != null) {
                throw failure;
            }
        } catch (VirtualMachineError e) {
            wasInterrupted = true;
            throw e;
        } finally {
            failure = null;
            isInCall.set(false);
        }
    }

    /** Returns whether a call has run out of memory halfway since the last {@link #retry}. */
    boolean wasInterrupted() {
        return wasInterrupted;
    }

    /** Runs the last call, unless it has already run. */
    void close(Runnable lastCall) {
        if (!isClosed) {
            run(() -> {
                isClosed = true;
                lastCall.run();
            });
        }
    }

    /** Repeats a failed {@link #store} or {@link #publish}. The protocol itself retransmits messages. */
    void retry() {
        if (unstored != null) {
            store(unstored);
        }
        if (unpublished != null) {
            publish(unpublished);
        }
        wasInterrupted = false;
    }

    @Override
    public void send(String to, byte[] message) {
        var _ = succeeds(() -> outlet.send(to, message));
    }

    @Override
    public void store(KeyRing ring) {
        unstored = ring;
        if (succeeds(() -> outlet.store(ring))) {
            unstored = null;
        }
    }

    @Override
    public void publish(AssociationTable table) {
        unpublished = table;
        if (succeeds(() -> outlet.publish(table))) {
            unpublished = null;
        }
    }

    private boolean succeeds(Runnable callback) {
        try {
            callback.run();
            return true;
        } catch (RuntimeException e) {
            if (failure == null) {
                failure = e;
            } else if (!failure.equals(e)) {
                failure.addSuppressed(e);
            }
            return false;
        }
    }
}
