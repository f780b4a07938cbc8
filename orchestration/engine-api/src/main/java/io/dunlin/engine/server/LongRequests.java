package io.dunlin.engine.server;

import io.dunlin.engine.http.Response;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The requests that may last indefinitely: streams, and requests that are relayed to the host's engine. Thread-safe. */
final class LongRequests {
    static final int LIMIT = 1024;

    // Guarded by this.
    private final Set<Slot> open = new HashSet<>();
    private final SequencedSet<Slot> halfClosed = new LinkedHashSet<>();
    private boolean isClosed;

    /** Admits the calling thread's request, or returns null if there are too many. */
    synchronized @Nullable Slot enter() {
        if (open.size() >= LIMIT && !halfClosed.isEmpty()) {
            halfClosed.getFirst().cancel();
        }
        if (open.size() >= LIMIT || isClosed) {
            return null;
        }
        var slot = new Slot();
        open.add(slot);
        return slot;
    }

    static Response.Complete refusal() {
        return Response.error(
                429,
                "too many open streams and requests to the host's engine: expected at most " + LIMIT
                        + "; close some, and try again");
    }

    /** Cancels all requests, and refuses new ones. */
    synchronized void close() {
        isClosed = true;
        List.copyOf(open).forEach(Slot::cancel);
    }

    /** One admitted request. */
    final class Slot implements AutoCloseable {
        private final Thread thread = Thread.currentThread();

        /** Interrupts the request's thread, unless the request has ended. */
        void cancel() {
            synchronized (LongRequests.this) {
                if (remove()) {
                    thread.interrupt();
                }
            }
        }

        /**
         * Notes that the client's input has ended. Whether the client is gone or still reads shows only on the next
         * write, which may never come, so such a request gives way when the limit is reached.
         */
        void halfClose() {
            synchronized (LongRequests.this) {
                if (open.contains(this)) {
                    halfClosed.add(this);
                }
            }
        }

        private boolean remove() {
            halfClosed.remove(this);
            return open.remove(this);
        }

        @Override
        public void close() {
            synchronized (LongRequests.this) {
                remove();
            }
        }
    }
}
