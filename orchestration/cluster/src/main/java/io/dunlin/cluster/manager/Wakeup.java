package io.dunlin.cluster.manager;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A sleep that other threads can end early. Unlike {@link Object#wait(long)}, it uses the host's sleep function, so it
 * also works on virtual time. Only one thread may sleep at a time; the other methods are thread-safe.
 */
public final class Wakeup {
    private final Host host;

    // The following fields are guarded by this.
    private @Nullable Thread sleeper;
    private boolean isPending;
    private boolean isClosed;

    public Wakeup(Host host) {
        this.host = host;
    }

    /** Ends the current sleep, or the next one if no thread is sleeping. */
    public synchronized void wake() {
        isPending = true;
        if (sleeper != null) {
            sleeper.interrupt();
            sleeper = null;
        }
    }

    /** Makes the current sleep and all later ones throw {@link InterruptedException}. */
    public synchronized void close() {
        isClosed = true;
        wake();
    }

    public synchronized void requireOpen() throws InterruptedException {
        if (isClosed) {
            throw new InterruptedException("closed");
        }
    }

    /** Sleeps until the time has passed or {@link #wake} is called. */
    public void sleep(Duration time) throws InterruptedException {
        if (begin()) {
            boolean isInterrupted = false;
            try {
                host.pause().sleep(time);
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
            if (!end() && isInterrupted) {
                throw new InterruptedException("interrupted");
            }
        }
        requireOpen();
    }

    private synchronized boolean begin() {
        boolean sleeps = !isPending && !isClosed;
        isPending = false;
        sleeper = sleeps ? Thread.currentThread() : null;
        return sleeps;
    }

    /** Returns whether {@link #wake} was called during the sleep, and clears the interrupt that it caused. */
    private synchronized boolean end() {
        boolean wasWoken = isPending;
        if (wasWoken) {
            var _ = Thread.interrupted();
        }
        isPending = false;
        sleeper = null;
        return wasWoken;
    }
}
