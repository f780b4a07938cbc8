package io.dunlin.interop.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A program that keeps its heap full for a while, reports which threads that has ended, and continues as a {@link Feed}. */
public final class HeapFiller {
    private static final long FULL_NANOS = Duration.ofSeconds(8).toNanos();

    private static Object @Nullable [] chain;

    private HeapFiller() {}

    public static void main(String[] arguments) throws IOException {
        Set<String> threads = lastingThreads();
        int size = 1 << 16;
        for (long end = System.nanoTime() + FULL_NANOS; System.nanoTime() - end < 0; ) {
            try {
                chain = new Object[] {chain, new byte[size]};
            } catch (OutOfMemoryError expected) {
                size = size / 4;
            }
        }
        chain = null;
        threads.removeAll(lastingThreads());
        System.out.println("threads that ended: " + threads);
        Feed.main(arguments);
    }

    private static Set<String> lastingThreads() {
        var names = new TreeSet<String>();
        Thread.getAllStackTraces().keySet().forEach(thread -> names.add(thread.getName()));
        names.removeIf(name -> !name.startsWith("dunlin-")
                || name.matches(".*(warm-up|trim|lookup|seed|dial|accept|reconcile-service|policy-writer|answer).*"));
        return names;
    }
}
