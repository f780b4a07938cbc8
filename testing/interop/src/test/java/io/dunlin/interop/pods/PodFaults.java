package io.dunlin.interop.pods;

import io.dunlin.agent.AgentCaller;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The faults that a {@link PodProgram} inflicts on its own JVM. */
final class PodFaults {
    private static final long FULL_HEAP_NANOS = Duration.ofSeconds(8).toNanos();

    private final List<FileInputStream> files = new ArrayList<>();
    private Object @Nullable [] hoard;

    /** Lowers this process's own limit, and returns the exit status of the command. */
    static int limitDescriptors() throws IOException, InterruptedException {
        String pid = Long.toString(ProcessHandle.current().pid());
        return new ProcessBuilder("prlimit", "--nofile=512", "--pid", pid)
                .start()
                .waitFor();
    }

    /** Opens files until no descriptor is left, and keeps them. */
    String takeDescriptors() {
        try {
            while (true) {
                files.add(new FileInputStream("/dev/null"));
            }
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    String returnDescriptors() throws IOException {
        for (FileInputStream file : files) {
            file.close();
        }
        files.clear();
        return "returned";
    }

    /** Keeps the heap full for a while, and returns the agent's long-lived threads that have ended meanwhile. */
    Set<String> fillHeap() {
        Set<String> threads = lastingThreads();
        int size = 1 << 20;
        for (long end = System.nanoTime() + FULL_HEAP_NANOS; System.nanoTime() - end < 0; ) {
            try {
                hoard = new Object[] {hoard, new byte[size]};
            } catch (OutOfMemoryError expected) {
                size /= 4;
            }
        }
        hoard = null;
        threads.removeAll(lastingThreads());
        return threads;
    }

    private static Set<String> lastingThreads() {
        var names = new TreeSet<String>();
        Thread.getAllStackTraces().keySet().forEach(thread -> names.add(thread.getName()));
        names.removeIf(
                name -> !name.matches("dunlin-(kubernetes-.*|sessions|pod|pod-timer|probes|status|secret-file)"));
        return names;
    }

    /** Makes every loop of the agent fail once, which is fatal for its worker. The agent has its own class loader. */
    static String failLoops() throws ReflectiveOperationException {
        Field lookup = AgentCaller.class.getDeclaredField("lookup");
        lookup.setAccessible(true);
        Object node = call(field(field(lookup.get(null), "member"), "node"), "node");
        for (Object loop : (List<?>) call(call(node, "supervisor"), "loops")) {
            loop.getClass().getMethod("inject", Error.class).invoke(loop, new AssertionError("injected"));
        }
        return "failed";
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    private static Object call(Object owner, String method) throws ReflectiveOperationException {
        return owner.getClass().getMethod(method).invoke(owner);
    }
}
