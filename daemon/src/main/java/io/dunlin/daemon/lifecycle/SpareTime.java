package io.dunlin.daemon.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Waits until the machine has processor time to spare, for work that is useful and not urgent. After a power cut everything on a host starts at once, and what a
 * node does for its speed then would hold up whatever else is to start, other nodes among it.
 *
 * @param statistics reads the text of {@code /proc/stat}; empty where there is none
 */
record SpareTime(Statistics statistics, Readiness.Pause pause) {
    private static final Duration LOOK = Duration.ofMillis(250);

    /** A machine that is always busy is no reason to stay slow. */
    private static final int MOST_LOOKS = 60;

    /** The share of the processors' time that has to be idle. */
    private static final double ENOUGH = 0.4;

    /** The fields of a "cpu" line that count time in which nothing ran: idle and iowait, see proc_stat(5). */
    private static final int IDLE = 3;

    private static final int WAITING = 4;

    /** What Linux says of its processors. */
    @FunctionalInterface
    interface Statistics {
        Optional<String> read();
    }

    /** Time of all processors together since the machine started, in the kernel's ticks. */
    private record Ticks(long all, long idle) {}

    static SpareTime ofThisMachine() {
        return new SpareTime(SpareTime::readHere, Thread::sleep);
    }

    private static Optional<String> readHere() {
        try {
            return Optional.of(Files.readString(Path.of("/proc/stat")));
        } catch (IOException e) {
            return Optional.empty(); // not Linux
        }
    }

    /** Returns at once where nothing is known of the machine's processors, and after a quarter of a minute at the latest. */
    void await() throws InterruptedException {
        Optional<Ticks> before = ticks();
        for (int i = 0; i < MOST_LOOKS && before.isPresent(); i++) {
            pause.sleep(LOOK);
            Optional<Ticks> now = ticks();
            if (now.isEmpty() || isSpare(before.get(), now.get())) {
                return;
            }
            before = now;
        }
    }

    private static boolean isSpare(Ticks before, Ticks now) {
        return now.idle() - before.idle() >= ENOUGH * (now.all() - before.all());
    }

    private Optional<Ticks> ticks() {
        return statistics
                .read()
                .flatMap(text -> text.lines().findFirst())
                .filter(line -> line.matches("cpu( +\\d+){5,}"))
                .map(line -> {
                    long[] fields = Pattern.compile(" +")
                            .splitAsStream(line.substring("cpu".length()).strip())
                            .mapToLong(Long::parseLong)
                            .toArray();
                    return new Ticks(LongStream.of(fields).sum(), fields[IDLE] + fields[WAITING]);
                });
    }
}
