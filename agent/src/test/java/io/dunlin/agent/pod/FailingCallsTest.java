package io.dunlin.agent.pod;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailingCallsTest {
    private static final Duration LIFETIME = Duration.ofMinutes(5);

    private final AtomicLong clock = new AtomicLong();
    private final FailingCalls calls = new FailingCalls(clock::get);

    private static InetSocketAddress destination(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Test
    void aSuccessEndsOnlyTheFailureOfItsOwnDestination() {
        calls.onFailure(destination(1), "first");
        calls.onFailure(destination(2), "second");
        assertThat(calls.latestCause(LIFETIME)).contains("second");

        calls.onSuccess(destination(2));
        assertThat(calls.latestCause(LIFETIME)).contains("first");
        calls.onSuccess(destination(1));
        assertThat(calls.latestCause(LIFETIME)).isEmpty();
    }

    @Test
    void aDestinationThatIsNoLongerCalledIsForgotten() {
        calls.onFailure(destination(1), "first");

        clock.addAndGet(LIFETIME.toNanos() + 1);

        assertThat(calls.latestCause(LIFETIME)).isEmpty();
    }

    @Test
    void theOldestFailureMakesRoom() {
        for (int port = 0; port <= FailingCalls.MAX_DESTINATIONS; port++) {
            calls.onFailure(destination(port), "port " + port);
        }
        for (int port = 1; port <= FailingCalls.MAX_DESTINATIONS; port++) {
            calls.onSuccess(destination(port));
        }

        assertThat(calls.latestCause(LIFETIME)).isEmpty();
    }
}
