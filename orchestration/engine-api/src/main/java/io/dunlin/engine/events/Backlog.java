package io.dunlin.engine.events;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The events that one client has not been sent yet. Producers never wait. If the client falls too far behind, it is
 * disconnected, so that it knows that it has missed events. Thread-safe.
 */
final class Backlog {
    /** About 5,000 events of the swarm, whose bytes all clients share. */
    static final int MAX_BYTES = 1 << 20;

    private final Queue<byte[]> lines = new ArrayDeque<>(); // This and the following fields are guarded by this.
    private long bytes;
    private @Nullable Thread writer;
    private @Nullable String failure;
    private boolean hasOverflowed;

    /** Sets the thread that writes to the client, or null when it has finished. An overflow interrupts that thread. */
    synchronized void setWriter(@Nullable Thread thread) {
        writer = thread;
    }

    synchronized void add(byte[] line) {
        if (failure != null) {
            return;
        }
        if (lines.isEmpty() || bytes + line.length <= MAX_BYTES) {
            lines.add(line);
            bytes += line.length;
            notifyAll();
            return;
        }
        lines.clear();
        hasOverflowed = true;
        fail("the client has left " + MAX_BYTES + " bytes of events unread");
        if (writer != null) {
            writer.interrupt(); // It is probably blocked in a write.
        }
    }

    /** Ends the stream with an error, once the client has been sent the events before it. */
    synchronized void fail(String reason) {
        if (failure == null) {
            failure = reason;
            notifyAll();
        }
    }

    synchronized boolean isEmpty() {
        return lines.isEmpty();
    }

    synchronized boolean hasOverflowed() {
        return hasOverflowed;
    }

    /**
     * Returns the next line, or null if none arrives in time. It may return null early.
     *
     * @throws IOException if the stream has failed
     */
    synchronized byte @Nullable [] next(Duration timeout) throws IOException, InterruptedException {
        if (lines.isEmpty() && failure == null) {
            TimeUnit.NANOSECONDS.timedWait(this, timeout.toNanos());
        }
        byte[] line = lines.poll();
        if (line != null) {
            bytes -= line.length;
        } else if (failure != null) {
            throw new IOException(failure);
        }
        return line;
    }
}
