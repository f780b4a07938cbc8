package io.dunlin.links;

import io.dunlin.common.threads.Supervisor;
import java.lang.foreign.MemorySegment;

/**
 * Receives the events of a member's links. All methods are called on the one thread that serves every link, so they
 * must not block. For each link, {@link #opened} is the first call and {@link #closed} is the last. If a method throws,
 * the exception is logged and the link is closed.
 */
public interface LinkListener {
    /** Called when a dialed or accepted link has completed its handshake. */
    void opened(Link link);

    /** Called with a complete message, which the listener may keep. */
    void message(Link link, byte[] message);

    /**
     * Called with a packet, which the link has not authenticated. The listener may read or modify the given range until
     * it returns.
     */
    void packet(Link link, MemorySegment segment, long offset, int length);

    /** Called after the last packet of a batch, before any packet of another link. */
    void packetsDone(Link link);

    /** Called once, whichever end closed the link. The reason is a phrase for a log line. */
    void closed(Link link, String reason);

    /** Called on a handshake's thread when a peer has proven its key, but this member has reached its limit of links. */
    default void linkRefused(int maxLinks) {}

    /** Returns the supervisor of the event loop. */
    default Supervisor supervisor() {
        return Supervisor.standalone();
    }
}
