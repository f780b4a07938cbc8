package io.dunlin.compatibility.recorded;

import java.util.List;
import java.util.Random;

/** The seeded choices of a scenario. The algorithm of {@link Random} is specified, so they are equal on every JDK. */
final class Choices {
    private final Random random;

    Choices(String scenario) {
        random = new Random(scenario.hashCode() * 0x9E3779B97F4A7C15L); // Similar seeds would begin alike.
    }

    int below(int limit) {
        return random.nextInt(limit);
    }

    boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    <T> T among(List<T> values) {
        return values.get(below(values.size()));
    }

    @SafeVarargs
    final <T> T of(T... values) {
        return values[below(values.length)];
    }
}
