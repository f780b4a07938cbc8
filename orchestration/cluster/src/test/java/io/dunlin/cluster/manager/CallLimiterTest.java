package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Nested calls stand in for concurrent ones, because each holds its permit while the next one runs. */
class CallLimiterTest {
    private final CallLimiter limiter = new CallLimiter();

    private String nest(int calls) throws IOException {
        return calls == 0 ? "done" : limiter.run(Duration.ZERO, () -> nest(calls - 1));
    }

    @Test
    void aCallBeyondTheLimitTimesOutAndFailedCallsReturnTheirPermits() throws IOException {
        assertThatThrownBy(() -> nest(CallLimiter.MAX_CALLS + 1)).hasMessageContaining("earlier requests");

        assertThat(nest(CallLimiter.MAX_CALLS)).isEqualTo("done");
    }

    @Test
    void aTimeoutNamesTheFailureOfAnEarlierCall() {
        assertThatThrownBy(() -> limiter.run(Duration.ZERO, () -> {
                    throw new IOException("no quorum");
                }))
                .hasMessage("no quorum");

        assertThatThrownBy(() -> nest(CallLimiter.MAX_CALLS + 1)).hasMessageEndingWith("earlier requests: no quorum");
    }
}
