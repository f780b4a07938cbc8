package io.dunlin.gossip.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.sockets.MessageCollector.Progress;
import io.dunlin.gossip.transport.internal.Transport.Framer;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class MessageCollectorTest {
    private static final Framer ENDLESS = (bytes, length) -> Framer.INCOMPLETE;

    private final StreamBudget budget = new StreamBudget(100_000);

    @Test
    void releasesItsReservationWhenAllocationFails() {
        var collector = new MessageCollector(ENDLESS, budget, length -> {
            throw new OutOfMemoryError("as asked for by a test");
        });

        assertThatThrownBy(() -> collector.add(ByteBuffer.wrap(new byte[100]))).isInstanceOf(OutOfMemoryError.class);
        collector.release();

        assertThat(budget.reserved()).isZero();
    }

    @Test
    void releasesItsReservationWhenReadingFails() {
        var collector = new MessageCollector(
                (bytes, length) -> {
                    throw new IllegalStateException("as asked for by a test");
                },
                budget);

        assertThatThrownBy(() -> collector.add(ByteBuffer.wrap(new byte[5000])))
                .isInstanceOf(IllegalStateException.class);
        collector.release();

        assertThat(budget.reserved()).isZero();
    }

    @Test
    void takesNoMoreThanAMessageOfKnownLengthNeeds() {
        var collector = new MessageCollector((bytes, length) -> 10_000, budget);

        assertThat(collector.add(ByteBuffer.wrap(new byte[6000]))).isEqualTo(Progress.INCOMPLETE);
        assertThat(collector.add(ByteBuffer.wrap(new byte[4000]))).isEqualTo(Progress.WHOLE);

        assertThat(budget.reserved()).isEqualTo(10_000);
        assertThat(collector.message()).hasSize(10_000);
    }

    @Test
    void rejectsALengthThatCanNeverFit() {
        var collector = new MessageCollector((bytes, length) -> 100_001, budget);

        assertThat(collector.add(ByteBuffer.wrap(new byte[5]))).isEqualTo(Progress.NO_MEMORY);
    }
}
