package io.dunlin.vxlan.io;

/** A source of packets that a worker can wait on: a device or a socket. */
public interface Pollable {
    /** The value of {@link #descriptor} for an in-memory source, which reports readiness through a {@link Signal}. */
    int NO_DESCRIPTOR = -1;

    /** Returns the file descriptor that becomes readable when packets are available, or {@link #NO_DESCRIPTOR}. */
    int descriptor();

    /** Returns whether packets are available. The worker calls this only for sources without a descriptor. */
    boolean isReady();

    /**
     * Sets the wakeup signal to raise when this packet source becomes ready. Sources with a file descriptor ignore the
     * signal. The thread that adds the source to a poller calls this method before the first call to
     * {@link #isReady}. A later call replaces the signal.
     */
    void signalTo(Signal signal);
}
