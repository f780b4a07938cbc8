package io.dunlin.nio.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Runs a scenario on the JDK and on the overlay with the same seeds, and compares the transcripts.
 * {@code -Dchannels.seed=N} starts at another seed, and {@code -Dchannels.seeds=N} sets how many are run.
 */
final class SeededComparison {
    private static final long FIRST_SEED = Long.getLong("channels.seed", 1);

    interface Run {
        void run(long seed, Transcript transcript) throws Exception;
    }

    private SeededComparison() {}

    /** Fails if any seed has different transcripts, and otherwise returns the lines of all seeds. */
    static List<String> compare(int defaultSeeds, long seedOffset, Run jdk, Run overlay) {
        var all = new ArrayList<String>();
        int seeds = Integer.getInteger("channels.seeds", defaultSeeds);
        assertAll(LongStream.range(FIRST_SEED, FIRST_SEED + seeds).mapToObj(seed -> () -> {
            List<String> expected = run("the JDK", jdk, seed, seedOffset, List.of());
            assertThat(run("the overlay", overlay, seed, seedOffset, expected)).isEqualTo(expected);
            all.addAll(expected);
        }));
        return all;
    }

    private static List<String> run(String side, Run run, long seed, long seedOffset, List<String> expected) {
        var transcript = new Transcript(expected);
        try {
            assertTimeoutPreemptively(Duration.ofMinutes(1), () -> run.run(seed + seedOffset, transcript));
            return transcript.lines();
        } catch (AssertionError | Exception e) {
            throw new AssertionError(
                    "-Dchannels.seed=" + seed + " fails on " + side + " after:\n" + transcript.lastLines() + "\n"
                            + e.getMessage(),
                    e);
        }
    }
}
