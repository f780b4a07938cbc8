package io.dunlin.daemon.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Defers low-priority work until the CPUs have idle capacity. At boot, all services on a host start at once, and a
 * node's JIT warm-up would delay other processes, including other nodes.
 *
 * @param statistics reads {@code /proc/stat}, or returns empty if it is not available
 */
record IdleCpuWait(Supplier<Optional<String>> statistics, Readiness.Sleeper sleeper) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** The maximum number of polls, so that the deferred work still runs on a machine that is always busy. */
    private static final int MAX_POLLS = 60;

    private static final double MIN_IDLE_FRACTION = 0.4;

    /** The indexes of the idle and iowait fields in a "cpu" line; see proc_stat(5). */
    private static final int IDLE = 3;

    private static final int IOWAIT = 4;

    /** The total and the idle time of all CPUs since boot, in clock ticks. */
    private record Ticks(long all, long idle) {}

    static IdleCpuWait ofThisMachine() {
        return new IdleCpuWait(IdleCpuWait::readProcStat, Thread::sleep);
    }

    private static Optional<String> readProcStat() {
        try {
            return Optional.of(Files.readString(Path.of("/proc/stat")));
        } catch (IOException e) {
            return Optional.empty(); // not Linux
        }
    }

    /**
     * Waits up to 15 seconds for the CPUs to have idle capacity. Returns immediately if no CPU statistics are
     * available.
     */
    void await() throws InterruptedException {
        Optional<Ticks> before = ticks();
        for (int i = 0; i < MAX_POLLS && before.isPresent(); i++) {
            sleeper.sleep(POLL_INTERVAL);
            Optional<Ticks> current = ticks();
            if (current.isEmpty() || isIdle(before.get(), current.get())) {
                return;
            }
            before = current;
        }
    }

    private static boolean isIdle(Ticks before, Ticks current) {
        return current.idle() - before.idle() >= MIN_IDLE_FRACTION * (current.all() - before.all());
    }

    private Optional<Ticks> ticks() {
        return statistics
                .get()
                .flatMap(text -> text.lines().findFirst())
                .filter(line -> line.matches("cpu( +\\d+){5,}"))
                .map(line -> {
                    long[] fields = Pattern.compile(" +")
                            .splitAsStream(line.substring("cpu".length()).strip())
                            .mapToLong(Long::parseLong)
                            .toArray();
                    return new Ticks(LongStream.of(fields).sum(), fields[IDLE] + fields[IOWAIT]);
                });
    }
}
