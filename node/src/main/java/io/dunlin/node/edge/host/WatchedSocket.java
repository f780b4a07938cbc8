package io.dunlin.node.edge.host;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A socket's registration with an {@link EventLoop}. When the socket is ready, its handler waits for a turn in its network's
 * {@link TaskLane}. Confined to the loop's thread.
 *
 * <p>Polling is level-triggered, so the kernel keeps reporting a waiting socket, ahead of other networks' sockets. One that
 * joins a long queue is therefore not polled until its turn, which costs two system calls.
 */
public abstract class WatchedSocket {
    private static final int MAX_POLLED_WHILE_WAITING = 256;

    private final TaskLane lane;
    private final Runnable serve = this::serve;
    private EventLoop.Handler handler;
    private int operations;
    private boolean isWaiting;
    private boolean isSuspended;

    WatchedSocket(TaskLane lane, EventLoop.Handler handler) {
        this.lane = lane;
        this.handler = handler;
    }

    /** Tells the kernel for which operations to report the socket. */
    abstract void poll(int next) throws IOException;

    /** Returns the operations that keep the kernel from reporting the socket while it waits. */
    int suspendedOperations() {
        return 0;
    }

    abstract boolean isOpen();

    final EventLoop.Handler handler() {
        return handler;
    }

    final void setHandler(EventLoop.Handler next) {
        handler = next;
    }

    /** Sets the operations for which the handler is called, as a set of {@link java.nio.channels.SelectionKey} constants. */
    public final void watch(int next) throws IOException {
        poll(isSuspended ? suspendedOperations() : next);
        operations = next;
    }

    /** Queues the handler, unless it is waiting already. Returns whether the kernel has stopped reporting the socket. */
    final boolean onReady() throws IOException {
        if (isWaiting || !isOpen()) {
            return false;
        }
        lane.execute(serve);
        isWaiting = true;
        if (lane.length() > MAX_POLLED_WHILE_WAITING) {
            poll(suspendedOperations());
            isSuspended = true;
        }
        return isSuspended;
    }

    private void serve() {
        isWaiting = false;
        if (!isOpen()) {
            return;
        }
        if (isSuspended) {
            isSuspended = false;
            try {
                poll(operations);
            } catch (IOException e) {
                handler.end(); // The socket would never be reported again.
                throw new UncheckedIOException(e);
            }
        }
        if (operations != 0) {
            handler.ready();
        }
    }
}
