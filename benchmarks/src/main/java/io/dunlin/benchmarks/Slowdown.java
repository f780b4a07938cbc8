package io.dunlin.benchmarks;

import org.openjdk.jmh.runner.RunnerException;

/**
 * Decides whether a case is much slower than at the baseline. Other load, or an unlucky compilation, can slow down one
 * JVM as much as a regression does, but only a regression does so in every round.
 */
final class Slowdown {
    /** The largest accepted ratio of two times. It is as far from 1 as from 2, by ratio. */
    static final double LIMIT = 1.4;

    static final int ROUNDS = 4;

    /** Measures both builds in new JVMs. */
    interface Round {
        /** Returns this build's time divided by the baseline's. */
        double ratio() throws RunnerException;
    }

    private Slowdown() {}

    /** Runs rounds until one is within the limit, and returns true if none of {@value #ROUNDS} is. */
    static boolean persists(Round round) throws RunnerException {
        for (int i = 0; i < ROUNDS; i++) {
            if (round.ratio() <= LIMIT) {
                return false;
            }
        }
        return true;
    }
}
