package io.dunlin.common.threads;

import org.jspecify.annotations.Nullable;

/** Runs a loop whose first steps fill the heap to its last byte, and says whether the loop outlives that. */
final class FullHeapProgram {
    private static final int FAILURES = 4;

    private final Flag never = new Flag();
    private Object @Nullable [] hoard;
    private int size = 1 << 16;
    private int failures;
    private volatile boolean hasRecovered;

    private FullHeapProgram() {}

    public static void main(String[] arguments) throws InterruptedException {
        var program = new FullHeapProgram();
        var supervisor = new Supervisor(System::nanoTime, (thread, failure) -> System.out.println(thread + failure));
        Loop loop = supervisor.loop("filler", Loop.OnFailure.RESTART, program::step);
        loop.start();
        loop.thread().join();
        program.hoard = null;
        System.out.print(program.hasRecovered ? "recovered" : "died");
    }

    private boolean step() throws InterruptedException {
        var _ = never.await(1_000_000);
        if (failures++ == FAILURES) {
            hoard = null;
            hasRecovered = true;
            return false;
        }
        while (true) {
            try {
                hoard = size > 0 ? new Object[] {hoard, new byte[size]} : new Object[] {hoard};
            } catch (OutOfMemoryError e) {
                if (size == 0) {
                    throw e;
                }
                size /= 4;
            }
        }
    }
}
