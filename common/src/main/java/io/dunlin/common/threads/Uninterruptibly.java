package io.dunlin.common.threads;

/** Waits for threads whose resources the caller releases next. An interrupt stays set, but does not end the wait. */
public final class Uninterruptibly {
    private Uninterruptibly() {}

    /** Waits until a thread has ended. One that has not started counts as ended. */
    public static void join(Thread thread) {
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
