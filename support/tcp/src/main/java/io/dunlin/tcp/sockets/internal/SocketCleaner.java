package io.dunlin.tcp.sockets.internal;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.lang.ref.Cleaner.Cleanable;
import java.lang.ref.PhantomReference;
import java.lang.ref.ReferenceQueue;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Closes the sockets of one {@link SocketStack} that the program has dropped without closing them. It differs from a
 * {@link java.lang.ref.Cleaner} in that its thread starts with the first socket, and ends when the socket
 * stack is closed rather than at some later garbage collection. Thread-safe.
 */
public final class SocketCleaner {
    private final Supervisor supervisor;
    private final String threadName;
    private final ReferenceQueue<Object> dropped = new ReferenceQueue<>();

    // Guarded by this object's monitor.
    private final Set<Registration> registrations = new HashSet<>();
    private @Nullable Loop loop;
    private boolean isClosed;

    private final class Registration extends PhantomReference<Object> implements Cleanable {
        private final Runnable action;
        private final boolean outlivesStack;
        private boolean isCleaned; // Guarded by the cleaner's monitor.

        Registration(Object socket, boolean outlivesStack, Runnable action) {
            super(socket, dropped);
            this.action = action;
            this.outlivesStack = outlivesStack;
        }

        @Override
        public void clean() {
            if (claim(this)) {
                clear();
                action.run();
            }
        }
    }

    SocketCleaner(Supervisor supervisor, String threadName) {
        this.supervisor = supervisor;
        this.threadName = threadName;
    }

    /**
     * Runs an action at most once: when the socket has become unreachable, or when the result is cleaned.
     *
     * @param outlivesStack whether the socket has resources that closing the socket stack does not release. The thread
     *     then continues until the socket is closed or dropped
     * @param action must not refer to the socket, and must not wait for a peer
     */
    public synchronized Cleanable register(Object socket, boolean outlivesStack, Runnable action) {
        var registration = new Registration(socket, outlivesStack, action);
        if (!isClosed || outlivesStack) {
            if (loop == null) {
                tryToStart();
            }
            registrations.add(registration);
        }
        return registration;
    }

    private void tryToStart() {
        Loop next = supervisor.loop(threadName, Loop.OnFailure.RESTART, this::step);
        next.thread().setContextClassLoader(null); // It must not retain that of whoever opens the first socket.
        try {
            next.start();
            loop = next;
        } catch (RejectedExecutionException _) {
            // The socket already holds its port, and works without the thread. The next socket tries again.
        }
    }

    private synchronized boolean claim(Registration registration) {
        boolean isFirst = !registration.isCleaned;
        registration.isCleaned = true;
        registrations.remove(registration);
        stopIfFinished();
        return isFirst;
    }

    /** Forgets the sockets that end with the socket stack. */
    synchronized void close() {
        isClosed = true;
        registrations.removeIf(registration -> !registration.outlivesStack);
        stopIfFinished();
    }

    private void stopIfFinished() {
        if (isClosed && registrations.isEmpty() && loop != null) {
            loop.stop();
            loop = null;
        }
    }

    private boolean step() throws InterruptedException {
        ((Cleanable) dropped.remove()).clean();
        return true;
    }
}
