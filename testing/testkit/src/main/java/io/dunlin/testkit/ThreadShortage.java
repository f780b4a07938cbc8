package io.dunlin.testkit;

/**
 * Simulates a process that has reached its limit of threads. It affects the thread that creates it, and the threads that
 * descend from that one afterwards. It cannot refuse a thread that inherits no thread-local values.
 *
 * @since 0.7.0
 */
public final class ThreadShortage implements AutoCloseable {
    private volatile boolean isActive;

    @SuppressWarnings("ThreadLocalUsage") // Each instance affects only its own test.
    private final InheritableThreadLocal<Boolean> hook = new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean parent) {
            if (isActive) {
                throw new OutOfMemoryError("unable to create native thread: simulated by the test");
            }
            return parent;
        }
    };

    /** Prepares a shortage, which has not begun yet. */
    public ThreadShortage() {
        hook.set(true);
    }

    public void begin() {
        isActive = true;
    }

    public void end() {
        isActive = false;
    }

    @Override
    public void close() {
        end();
        hook.remove();
    }
}
