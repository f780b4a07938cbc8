package io.dunlin.gossip;

import java.time.Duration;
import java.util.Locale;

/** Measures the traffic and the false positives of an idle cluster. */
final class QuietExperiment {
    static final String HEADER = """
            | members | compressed | false positives / node-hour | B / node-second |
            |---|---|---|---|
            """;

    /** The time after which startup traffic has subsided. */
    private static final Duration SETTLED = Duration.ofSeconds(30);

    private final int members;
    private final boolean compressed;
    private final Duration duration;
    private long falsePositives;
    private long bytes;

    QuietExperiment(int members, boolean compressed, Duration duration) {
        this.members = members;
        this.compressed = compressed;
        this.duration = duration;
    }

    QuietExperiment run(long seed) {
        var options = SimulatedCluster.Options.of(Profile.lan());
        var cluster = new SimulatedCluster(seed, compressed ? options.compressed() : options);
        cluster.startFormed(members);
        cluster.pass(SETTLED);
        cluster.watch((by, what, member) -> falsePositives += what == SimulatedCluster.Event.GONE ? 1 : 0);
        long before = cluster.sent();
        cluster.pass(duration);
        bytes = cluster.sent() - before;
        return this;
    }

    double bytesPerNodeSecond() {
        return (double) bytes / members / duration.toSeconds();
    }

    String row() {
        return String.format(
                Locale.ROOT,
                "| %,d | %s | %.3f | %,.0f |%n",
                members,
                compressed ? "yes" : "no",
                falsePositives / (members * duration.toNanos() / 3.6e12),
                bytesPerNodeSecond());
    }
}
