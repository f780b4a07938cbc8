package io.dunlin.engine.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LongRequestsTest {
    private final LongRequests requests = new LongRequests();

    @Test
    void aHalfClosedRequestGivesWayOnlyAtTheLimit() {
        requireNonNull(requests.enter()).halfClose();
        for (int i = 1; i < LongRequests.LIMIT; i++) {
            assertThat(requests.enter()).isNotNull();
        }
        assertThat(Thread.interrupted()).isFalse();

        assertThat(requests.enter()).isNotNull();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(requests.enter()).isNull();
    }

    @Test
    void cancellingARequestThatHasEndedSparesTheNextOneOnItsThread() {
        LongRequests.Slot slot = requireNonNull(requests.enter());
        slot.close();
        slot.cancel();
        assertThat(Thread.interrupted()).isFalse();
    }
}
