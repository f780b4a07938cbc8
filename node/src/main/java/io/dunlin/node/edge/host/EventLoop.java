package io.dunlin.node.edge.host;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.shares.NetworkShares;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * A thread that serves host sockets, tasks and timers, none of which may block. {@link HostSockets} has its own thread
 * and runs on every platform. On Linux, published TCP ports use a loop that is part of a data-path worker instead.
 */
public interface EventLoop extends AutoCloseable {
    /** The size of {@link #buffer}: the maximum number of bytes to read or write at once. */
    int BUFFER_SIZE = 1 << 17;

    /** The handler of a registered socket. All methods are called on the event loop's thread. */
    interface Handler {
        /** Called when the socket may be ready for one of its registered I/O operations. */
        void ready();

        /** Called periodically by {@link HostSockets}, so that the handler can expire idle state. */
        default void sweep(long nowNanos) {}

        /** Returns whether this is a relay with a complete stream that its reader in the overlay has yet to acknowledge. */
        default boolean hasInboundStream() {
            return false;
        }

        /**
         * Returns how many bytes of a complete stream from the overlay this relay still holds. The FIN counts as one. They
         * would be lost with the process.
         */
        default long outboundBytes() {
            return 0;
        }

        /** Returns whether this is a relay that is still delivering its stream after {@link #finish}. */
        default boolean isFinishing() {
            return false;
        }

        /**
         * Like {@link #end}, but a relay first hands a complete stream from the overlay to its socket, in the background. It
         * sends nothing more into the overlay. Idempotent.
         */
        default void finish() {
            end();
        }

        /** Closes the socket immediately. */
        void end();
    }

    /** Submits a task. Thread-safe. The queue is unbounded, so the caller must limit its pending tasks. */
    void execute(Runnable task);

    /**
     * Runs a task after the next poll, behind the tasks and ready sockets that have come up by then. Must be called on the
     * event loop's thread.
     */
    void executeLast(Runnable task);

    /**
     * Runs a task on the event loop and waits for its result. Once the loop is closed, the task runs on the calling
     * thread. Must not be called on the event loop's thread.
     */
    <T> T call(Callable<T> task) throws IOException;

    /** Schedules a task to run after a delay. Must be called on the event loop's thread. */
    void schedule(Duration time, Runnable task);

    /** Returns the lane in which a network's sockets and tasks take turns with those of the others. Thread-safe. */
    TaskLane laneOf(NetworkShares network);

    /** Returns whether the caller is on the event loop's thread. Thread-safe. */
    boolean isCurrentThread();

    /** Runs a task at once and logs any failure, so that one connection cannot break the others. */
    void runSafely(Runnable task);

    /**
     * Opens a listening TCP socket, and starts watching it for connections. Must be called on the event loop's thread.
     *
     * @param lane the lane of the socket and of its connections
     */
    ListeningSocket listen(InetSocketAddress address, int backlog, TaskLane lane, Handler handler) throws IOException;

    /**
     * Returns whether a thread that has a short response for a {@link ClientSocket} should write it itself, instead of
     * submitting a task. Thread-safe.
     */
    boolean prefersInlineWrites();

    /** Returns the shared direct scratch buffer, cleared. It is valid only until the current handler or task returns. */
    ByteBuffer buffer();

    /** Returns a snapshot of the handlers of all open sockets. Must be called on the event loop's thread. */
    List<Handler> handlers();

    /** Returns the log in which socket handlers record failures. */
    ErrorLog errors();

    /** Closes all sockets, and waits until the loop has stopped. */
    @Override
    void close();
}
