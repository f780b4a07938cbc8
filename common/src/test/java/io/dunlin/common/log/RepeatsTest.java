package io.dunlin.common.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.log.Repeats.Event;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepeatsTest {
    private final Repeats<Integer> repeats = new Repeats<>(2);

    @Test
    void onlyTheFirstOccurrenceIsLoggedUntilItsEventIsForgotten() {
        assertThat(repeats.add("a", 1)).isTrue();
        assertThat(repeats.add("b", 2)).isTrue();
        assertThat(repeats.add("a", 3)).isFalse();

        assertThat(repeats.remove(1, event -> event.count() > 2)).isEmpty();
        assertThat(repeats.remove(1, _ -> true)).containsExactly(new Event<>("a", 1, 3, 2));
        assertThat(repeats.add("a", 4)).isTrue();
    }

    @Test
    void aFloodOfDistinctEventsIsCountedAsOne() {
        assertThat(IntStream.range(0, 100).filter(i -> repeats.add("e" + i, i))).containsExactly(0, 1, 2);
        assertThat(repeats.add("e0", 100)).isFalse();

        assertThat(repeats.events())
                .containsExactly(
                        new Event<>("e0", 0, 100, 2),
                        new Event<>("e1", 1, 1, 1),
                        new Event<>(Repeats.OVERFLOW_KEY, 2, 99, 98));
    }
}
