package io.dunlin.lb;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.internal.AvoidedPort;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackendHistoryTest {
    private static final long SECOND = 1_000_000_000L;

    private final BackendHistory history = new BackendHistory();

    @Test
    void avoidanceEndsTenSecondsAfterTheLastFailure() {
        refuse(80, SECOND);
        refuse(80, 2 * SECOND);
        assertThat(history.isAvoided(80, 12 * SECOND - 1)).isTrue();
        assertThat(history.isAvoided(80, 12 * SECOND)).isFalse();
    }

    @Test
    void aFailureAfterTheAvoidanceHasEndedWaitsASecondForItsTrial() {
        refuse(80, SECOND);
        refuse(80, 20 * SECOND);
        assertThat(history.claimTrial(80, 21 * SECOND - 1)).isFalse();
        assertThat(history.claimTrial(80, 21 * SECOND)).isTrue();
    }

    @Test
    void aFailureDoesNotCountIfItsPortHasAcceptedSinceTheSynWasSent() {
        history.accepted(80, SECOND, 2 * SECOND);
        history.failed(80, false, SECOND, 3 * SECOND);
        history.failed(81, false, SECOND, 3 * SECOND);
        assertThat(history.avoided(3 * SECOND)).extracting(AvoidedPort::port).containsExactly(81);
    }

    @Test
    void anAcceptedConnectionClearsOnlyItsOwnPort() {
        IntStream.of(80, 81, 82).forEach(port -> refuse(port, 0));
        history.accepted(81, 0, SECOND);
        assertThat(history.avoided(SECOND)).extracting(AvoidedPort::port).containsExactly(80, 82);
    }

    @Test
    void aPortScanIsRememberedForEightPorts() {
        IntStream.rangeClosed(1, 100).forEach(port -> refuse(port, 0));
        assertThat(history.avoided(0)).extracting(AvoidedPort::port).hasSize(8).contains(100);
    }

    @Test
    void aPacketCountsOnlyForPeriodsThatIncludeIt() {
        history.heard(SECOND);
        assertThat(history.isHeardSince(SECOND)).isTrue();
        assertThat(history.isHeardSince(SECOND + 1)).isFalse();
    }

    private void refuse(int port, long now) {
        history.failed(port, true, now, now);
    }
}
