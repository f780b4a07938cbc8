package io.dunlin.ipsec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplayWindowTest {
    /** A reference model that stores every received number and the highest one. */
    private static final class Model {
        private final Set<Long> received = new HashSet<>();
        private final long first;
        private final int size;
        private long highest;

        Model(long first, int size) {
            this.first = first;
            this.size = size;
            this.highest = first - 1;
        }

        boolean isNew(long sequence) {
            boolean isTooOld =
                    Long.compareUnsigned(sequence, highest) <= 0 && Long.compareUnsigned(highest - sequence, size) >= 0;
            return Long.compareUnsigned(sequence, first) >= 0 && !isTooOld && !received.contains(sequence);
        }

        void accept(long sequence) {
            received.add(sequence);
            if (Long.compareUnsigned(sequence, highest) > 0) {
                highest = sequence;
            }
        }
    }

    @Property(tries = 500)
    void matchesASetOfAllReceivedNumbers(@ForAll("firsts") long first, @ForAll("steps") List<Long> steps) {
        for (int size : new int[] {64, 192, 4032, 32_704}) {
            var window = new ReplayWindow(first, size);
            var model = new Model(first, size);
            for (long step : steps) {
                long sequence = model.highest + step;
                assertThat(window.isNew(sequence))
                        .as("%d after %d", sequence, model.highest)
                        .isEqualTo(model.isNew(sequence));
                if (model.isNew(sequence)) {
                    window.accept(sequence);
                    model.accept(sequence);
                }
                assertThat(window.highest()).isEqualTo(model.highest);
            }
        }
    }

    @Provide
    Arbitrary<Long> firsts() {
        return Arbitraries.frequencyOf(
                Tuple.of(1, Arbitraries.just(1L)),
                Tuple.of(1, Arbitraries.longs().between(1, 5000)),
                Tuple.of(1, Arbitraries.longs().between((1L << 32) - 5000, (1L << 32) + 5000)));
    }

    /** Generates offsets from the highest number: mostly small in either direction, and occasionally large. */
    @Provide
    Arbitrary<List<Long>> steps() {
        return Arbitraries.frequencyOf(
                        Tuple.of(10, Arbitraries.longs().between(-70, 70)),
                        Tuple.of(3, Arbitraries.longs().between(-4100, 4100)),
                        Tuple.of(1, Arbitraries.longs().between(-40_000, 20_000)),
                        Tuple.of(1, Arbitraries.of(1L << 31, 1L << 32, 1L << 40, 1L << 62, -1L << 33)))
                .list()
                .ofMaxSize(400);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 63, 64, 4095, 4096, 100_000})
    void growsOnlyToRememberTheNumberOfALatePacket(int late) {
        int size = 524_224;
        var window = new ReplayWindow(1, size);
        LongStream.range(1, late).forEach(window::accept);
        assertThat(window.bytes()).isEqualTo(512);
        assertThat(LongStream.range(0, late).filter(window::isNew)).isEmpty();

        LongStream.range(late + 1L, (long) late + size).forEach(window::accept);
        assertThat(LongStream.range(0, (long) late + size).filter(window::isNew))
                .containsExactly((long) late);

        window.accept(Long.MAX_VALUE);
        assertThat(window.isNew(late)).isFalse();
        assertThat(window.bytes()).isEqualTo(65_536);
    }

    /** The bitmap has 4,096 bits at first, so these losses make it grow at once, later, or several times. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4032, 4095, 4096, 4160, 20_000})
    void acceptsExactlyTheLostNumbersAfterItHasGrown(int lost) {
        for (long gap : new long[] {20_000, 20_032}) {
            var window = new ReplayWindow(1, 524_224);
            long end = gap + lost + 5000;
            LongStream.range(1, gap).forEach(window::accept);
            LongStream.range(gap + lost, end).forEach(window::accept);

            assertThat(LongStream.range(0, end).filter(window::isNew).toArray())
                    .isEqualTo(LongStream.range(gap, gap + lost).toArray());
        }
    }

    @Test
    void acceptsAWholeWindowInReverseOrder() {
        var window = new ReplayWindow(1, 4032);
        for (long sequence = 10_000; sequence > 10_000 - 4032; sequence--) {
            assertThat(window.isNew(sequence)).as("%d", sequence).isTrue();
            window.accept(sequence);
        }
        for (long sequence = 10_000; sequence > 10_000 - 4032; sequence--) {
            assertThat(window.isNew(sequence)).as("%d again", sequence).isFalse();
        }
        assertThat(window.isNew(10_000 - 4032)).isFalse();
    }

    @Test
    void rejectsNumbersBelowTheFirstAndAcceptsTheRestInAnyOrder() {
        for (long first = 1; first < 300; first++) {
            var window = new ReplayWindow(first, 192);
            for (long sequence = first - 1; sequence >= 0; sequence--) {
                assertThat(window.isNew(sequence))
                        .as("%d of %d", sequence, first)
                        .isFalse();
            }
            for (long sequence = first + 190; sequence >= first; sequence--) {
                assertThat(window.isNew(sequence))
                        .as("%d of %d", sequence, first)
                        .isTrue();
                window.accept(sequence);
                assertThat(window.isNew(sequence)).isFalse();
            }
        }
    }

    @Test
    void stopsAtTheMaximumSequenceNumber() {
        var window = new ReplayWindow(1, 64);
        window.accept(-2); // 2^64 − 2
        assertThat(window.isNew(-1)).isTrue();
        window.accept(-1);
        assertThat(window.isNew(-1)).isFalse();
        assertThat(window.isNew(0)).isFalse();
        assertThat(window.isNew(1)).as("wrapped").isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 63, 65, 128, 2048, -64})
    void rejectsInvalidSizes(int size) {
        assertThatThrownBy(() -> new ReplayWindow(1, size))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("invalid replay window size " + size);
    }
}
