package io.dunlin.interop.events;

import java.io.FileInputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The faults that a program inflicts on its own JVM. A shortage lasts until the next line of input arrives. */
final class Faults {
    private static final int FIRST_SIZE = 1 << 20;
    private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private Object @Nullable [] hoard;

    Commands commands() {
        return new Commands()
                .add("fill-heap", this::fillHeap)
                .add("take-descriptors", Faults::takeDescriptors)
                .add("relieve", () -> "relieved")
                .add("fail-loops", Faults::failLoops);
    }

    private Object fillHeap() throws IOException {
        LockSupport.parkNanos(1); // Linking this call would need memory later.
        int size = FIRST_SIZE;
        while (System.in.available() == 0) {
            try {
                hoard = new Object[] {hoard, new byte[size]};
            } catch (OutOfMemoryError expected) {
                size /= 16;
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        hoard = null;
        return size < FIRST_SIZE ? "done" : "the heap was never full";
    }

    /** Also takes the descriptors that Dunlin closes meanwhile. */
    private static Object takeDescriptors() throws IOException {
        var files = new ArrayList<FileInputStream>();
        boolean wasShort = false;
        while (System.in.available() == 0) {
            try {
                files.add(new FileInputStream("/dev/null"));
            } catch (IOException expected) {
                wasShort = true;
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        for (FileInputStream file : files) {
            file.close();
        }
        return wasShort ? "done" : "the descriptors never ran out";
    }

    /**
     * Makes each supervised loop on a platform thread fail once, which is fatal for a worker. The agent has its own class
     * loader, and the daemon hides its node, so the loops are found through the lambdas that their threads run.
     */
    private static Object failLoops() throws ReflectiveOperationException {
        var loops = new ArrayList<Object>();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            Object task = read(read(thread, Thread.class.getDeclaredField("holder")), holderTask());
            if (task == null || !task.getClass().getName().startsWith("io.dunlin.")) {
                continue;
            }
            // The agent's build compiles lambdas into shared classes, whose fields do not have the captured types.
            for (Field captured : task.getClass().getDeclaredFields()) {
                Object value = read(task, captured);
                if (value != null && value.getClass().getName().equals("io.dunlin.common.threads.Loop")) {
                    loops.add(value);
                }
            }
        }
        for (Object loop : loops) {
            loop.getClass().getMethod("inject", Error.class).invoke(loop, new AssertionError("injected"));
        }
        return "done";
    }

    private static Field holderTask() throws ReflectiveOperationException {
        return Thread.class.getDeclaredField("holder").getType().getDeclaredField("task");
    }

    private static @Nullable Object read(@Nullable Object owner, Field field) throws IllegalAccessException {
        field.setAccessible(true);
        return field.get(owner);
    }
}
