package io.dunlin.daemon.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IdleCpuWaitTest {
    private int pauses;

    /** Waits for idle CPU time, and returns the number of pauses between polls. */
    private int await(Stream<String> lines) throws InterruptedException {
        Iterator<String> each = lines.iterator();
        new IdleCpuWait(() -> each.hasNext() ? Optional.of(each.next()) : Optional.empty(), _ -> pauses++).await();
        return pauses;
    }

    @Test
    void waitsWhileTheProcessorsAreBusy() throws InterruptedException {
        assertThat(await(List.of(
                        "cpu  100 0 0 500 0 0 0 0 0 0\ncpu0 1 2 3 4 5 6 7 8 9 0",
                        "cpu  200 0 0 500 0 0 0 0 0 0",
                        "cpu  280 0 0 510 10 0 0 0 0 0",
                        "cpu  330 0 0 530 40 0 0 0 0 0",
                        "cpu  900 0 0 530 40 0 0 0 0 0")
                        .stream()))
                .isEqualTo(3);
    }

    @Test
    void stopsWaitingOnAPermanentlyBusyMachine() throws InterruptedException {
        assertThat(await(Stream.iterate(1L, i -> i + 1).map(i -> "cpu  " + 100 * i + " 0 0 7 0 0 0 0 0 0")))
                .isBetween(10, 100);
    }

    @Test
    void doesNotWaitIfTheLoadIsUnknown() throws InterruptedException {
        assertThat(await(Stream.of("nothing of the kind"))).isZero();
        assertThat(await(Stream.empty())).isZero();
    }
}
