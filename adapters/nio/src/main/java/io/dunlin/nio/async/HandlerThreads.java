package io.dunlin.nio.async;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/**
 * Runs the completion handlers of a group's overlay channels. Thread-safe.
 *
 * <p>If a handler starts an operation that completes immediately, the next handler runs in the same thread. The number
 * of such calls is limited, which bounds the stack and lets other channels have their turn.
 */
final class HandlerThreads {
    /** The same limit as in the JDK. */
    private static final int MAX_DIRECT_CALLS = 16;

    /** The JDK's property for the class that creates the threads of the default group. */
    private static final String FACTORY_PROPERTY = "java.nio.channels.DefaultThreadPool.threadFactory";

    private final Executor executor;

    /** How many more handlers the current thread may call directly. Zero outside of the group's tasks. */
    @SuppressWarnings("ThreadLocalUsage") // A thread has this identity in one group only.
    private final ThreadLocal<int[]> allowance = ThreadLocal.withInitial(() -> new int[1]);

    HandlerThreads(Executor executor) {
        this.executor = executor;
    }

    /** Returns the threads of a default group, which are started on demand and end when they are idle. */
    static HandlerThreads cached() {
        return new HandlerThreads(Executors.newCachedThreadPool(new DefaultFactory()));
    }

    /** Returns a factory for daemon threads that retain nothing from the thread that happens to start them. */
    private static ThreadFactory daemons(String name) {
        ThreadFactory factory = Thread.ofPlatform()
                .name(name, 1)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .factory();
        return task -> withSystemLoader(factory.newThread(task));
    }

    /** Keeps a new thread from retaining the context class loader of the thread that happens to start it. */
    static Thread withSystemLoader(Thread thread) {
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        return thread;
    }

    /** Loads the configured factory only when a thread is needed, because the provider is created before main. */
    private static final class DefaultFactory implements ThreadFactory {
        private ThreadFactory factory = daemons("dunlin-nio-handler-");
        private boolean isConfigured;

        @Override
        public synchronized Thread newThread(Runnable task) {
            String name = isConfigured ? null : System.getProperty(FACTORY_PROPERTY);
            if (name != null) {
                try {
                    factory = Class.forName(name, true, ClassLoader.getSystemClassLoader())
                            .asSubclass(ThreadFactory.class)
                            .getConstructor()
                            .newInstance();
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(
                            FACTORY_PROPERTY + " is " + name + ": expected a ThreadFactory with a public constructor",
                            e);
                }
            }
            isConfigured = true;
            return factory.newThread(task);
        }
    }

    /** Runs a handler in the current thread if that is allowed, and returns whether it did. */
    boolean tryRunDirectly(Runnable handler) {
        int[] remaining = allowance.get();
        if (remaining[0] == 0) {
            return false;
        }
        remaining[0]--;
        handler.run();
        return true;
    }

    /**
     * Submits a handler to the group's threads.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the group has terminated or its executor is full
     */
    void submit(Runnable handler) {
        executor.execute(() -> {
            int[] remaining = allowance.get();
            remaining[0] = MAX_DIRECT_CALLS - 1;
            try {
                handler.run();
            } finally {
                remaining[0] = 0;
            }
            Thread.interrupted(); // An interrupt that was meant for one handler must not affect the next.
        });
    }
}
