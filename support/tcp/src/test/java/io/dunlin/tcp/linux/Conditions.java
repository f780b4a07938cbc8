package io.dunlin.tcp.linux;

import java.util.Set;

/**
 * The properties of an {@link EmulatedPath}. Faults hit every n-th packet instead of random ones, so that two TCP
 * implementations meet the same faults.
 *
 * @param loseEvery every n-th packet with data is lost; 0 for none
 * @param delayEvery every n-th packet with data takes twice as long, so that others overtake it; 0 for none
 * @param removedOptions the kinds of TCP options that are removed from each SYN, as if the peer did not know them
 */
record Conditions(int roundTripMillis, int loseEvery, int delayEvery, Set<Integer> removedOptions) {
    static final int WINDOW_SCALE = 3;
    static final int SACK = 4;
    static final int TIMESTAMPS = 8;

    static Conditions roundTrip(int millis) {
        return new Conditions(millis, 0, 0, Set.of());
    }

    Conditions losingEvery(int packets) {
        return new Conditions(roundTripMillis, packets, delayEvery, removedOptions);
    }

    Conditions delayingEvery(int packets) {
        return new Conditions(roundTripMillis, loseEvery, packets, removedOptions);
    }

    Conditions without(Integer... options) {
        return new Conditions(roundTripMillis, loseEvery, delayEvery, Set.of(options));
    }

    @Override
    public String toString() {
        return roundTripMillis + " ms"
                + (loseEvery == 0 ? "" : ", 1 of " + loseEvery + " lost")
                + (delayEvery == 0 ? "" : ", 1 of " + delayEvery + " reordered")
                + (removedOptions.contains(SACK) ? ", no SACK" : "")
                + (removedOptions.contains(TIMESTAMPS) ? ", no timestamps" : "")
                + (removedOptions.contains(WINDOW_SCALE) ? ", no window scaling" : "");
    }
}
