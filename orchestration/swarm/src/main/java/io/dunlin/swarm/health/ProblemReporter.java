package io.dunlin.swarm.health;

import io.dunlin.cluster.manager.Host;
import io.dunlin.common.threads.Loop;
import io.dunlin.node.Problem;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tells the managers this node's own problems. It has its own thread, because any other may be stuck on the problem that is to be
 * reported. A healthy node sends nothing.
 */
public final class ProblemReporter implements AutoCloseable {
    private static final Duration HEALTHY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** How long a problem must last. Starts and elections cause shorter ones on many nodes at once. */
    static final Duration MIN_AGE = Duration.ofSeconds(3);

    /** How long a change of only the details waits, because they may contain counts and durations. */
    static final Duration DETAIL_INTERVAL = Duration.ofSeconds(30);

    private record Key(String kind, String subject) {
        static Key of(Problem problem) {
            return new Key(problem.kind(), problem.subject());
        }
    }

    private final Host host;
    private final Supplier<List<Problem>> source;
    private final Consumer<List<Problem>> announce;
    private final Loop loop;

    // The following fields are confined to the loop's thread.
    private Map<Key, Long> firstSeen = Map.of();
    private List<Problem> announced = List.of();
    private long announcedAt;

    /** Creates the reporter, which does nothing until {@link #start} is called. */
    public ProblemReporter(Host host, Supplier<List<Problem>> source, Consumer<List<Problem>> announce) {
        this.host = host;
        this.source = source;
        this.announce = announce;
        this.loop = host.supervisor().loop("dunlin-problem-reporter", Loop.OnFailure.RESTART, this::step);
    }

    public void start() {
        loop.start();
    }

    private boolean step() throws InterruptedIOException {
        host.pause(firstSeen.isEmpty() ? HEALTHY_INTERVAL : INTERVAL);
        check();
        return true;
    }

    void check() {
        List<Problem> current = source.get();
        long now = host.nanoClock().getAsLong();
        var seen = new HashMap<Key, Long>();
        current.stream().map(Key::of).forEach(key -> seen.put(key, firstSeen.getOrDefault(key, now)));
        firstSeen = seen;
        List<Problem> lasting = current.stream()
                .filter(each -> now - seen.getOrDefault(Key.of(each), now) >= MIN_AGE.toNanos())
                .toList();
        boolean isDue = now - announcedAt >= DETAIL_INTERVAL.toNanos();
        if (!keys(lasting).equals(keys(announced)) || isDue && !lasting.equals(announced)) {
            announce.accept(lasting);
            announced = lasting;
            announcedAt = now;
        }
    }

    private static List<Key> keys(List<Problem> problems) {
        return problems.stream().map(Key::of).toList();
    }

    @Override
    public void close() {
        loop.stop();
    }
}
