package io.dunlin.tcp.sockets;

import io.dunlin.vxlan.threads.BlockingThreads;
import java.lang.ref.Cleaner.Cleanable;
import java.lang.ref.PhantomReference;
import java.lang.ref.ReferenceQueue;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Closes the sockets of one {@link SocketHost} that the program has dropped without closing them. It differs from a
 * {@link java.lang.ref.Cleaner} in that its thread is virtual, starts with the first socket, and ends when the socket
 * stack is closed rather than at some later garbage collection. Thread-safe.
 */
final class SocketCleaner {
    private final String threadName;
    private final ReferenceQueue<Object> dropped = new ReferenceQueue<>();

    // Guarded by this object's monitor.
    private final Set<Registration> registrations = new HashSet<>();
    private @Nullable Thread thread;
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

    SocketCleaner(String threadName) {
        this.threadName = threadName;
    }

    /**
     * Runs an action at most once: when the socket has become unreachable, or when the result is cleaned.
     *
     * @param outlivesStack whether the socket has resources that closing the socket stack does not release. The thread
     *     then continues until the socket is closed or dropped
     * @param action must not refer to the socket, and must not wait for a peer
     */
    synchronized Cleanable register(Object socket, boolean outlivesStack, Runnable action) {
        var registration = new Registration(socket, outlivesStack, action);
        if (!isClosed || outlivesStack) {
            if (thread == null) {
                thread = start();
            }
            registrations.add(registration);
        }
        return registration;
    }

    /** Starts a thread that retains nothing from the thread that happens to open the first socket. */
    private Thread start() {
        Thread started = BlockingThreads.builder()
                .name(threadName)
                .inheritInheritableThreadLocals(false)
                .unstarted(this::run);
        started.setContextClassLoader(null);
        started.start();
        return started;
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
        if (isClosed && registrations.isEmpty() && thread != null) {
            thread.interrupt();
        }
    }

    private synchronized boolean retire() {
        if (isClosed && registrations.isEmpty()) {
            thread = null;
        }
        return thread == null;
    }

    private void run() {
        while (!retire()) {
            try {
                ((Cleanable) dropped.remove()).clean();
            } catch (InterruptedException e) {
                // The interrupt only asks the thread to check whether it is finished.
            } catch (RuntimeException | Error e) {
                report(e);
            }
        }
    }

    private static void report(Throwable failure) {
        try {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
        } catch (OutOfMemoryError | InternalError e) {
            // The report needs memory too, and the remaining sockets matter more.
        }
    }
}
