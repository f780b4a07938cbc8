package io.dunlin.nio.differential;

import java.util.List;
import java.util.Random;

/** The seeded choices of a scenario. */
record Dice(Random random) {
    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns one of the last elements, which gives each of them a long history. */
    <T> T recent(List<T> choices) {
        return any(choices.subList(Math.max(0, choices.size() - 3), choices.size()));
    }
}
