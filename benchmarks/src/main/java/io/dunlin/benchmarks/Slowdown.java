package io.dunlin.benchmarks;

import java.io.IOException;

/**
 * Decides whether a case is much slower than at the baseline. Other load, or an unlucky compilation, can slow down one
 * JVM as much as a regression does, but only a regression does so in every round.
 */
final class Slowdown {
    /** The largest accepted ratio of two times. It is as far from 1 as from 2, by ratio. */
    static final double LIMIT = 1.4;

    static final int ROUNDS = 3;

    /** Measures both builds in new JVMs. */
    interface Round {
        /** Returns this build's time divided by the baseline's. */
        double ratio() throws IOException;
    }

    private Slowdown() {}

    /** Returns whether the first ratio is above the limit, and that of each further round too. */
    static boolean persists(double firstRatio, Round round) throws IOException {
        if (firstRatio <= LIMIT) {
            return false;
        }
        for (int i = 1; i < ROUNDS; i++) {
            if (round.ratio() <= LIMIT) {
                return false;
            }
        }
        return true;
    }
}
