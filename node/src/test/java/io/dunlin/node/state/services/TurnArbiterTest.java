package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.state.records.PolicyRecord.Revision;
import org.junit.jupiter.api.Test;

class TurnArbiterTest {
    private static final Revision FIRST = new Revision(1, "a");
    private static final Revision SECOND = new Revision(2, "a");
    private static final long LEASE = TurnArbiter.LEASE.toNanos();

    private final TurnArbiter arbiter = new TurnArbiter();

    @Test
    void theNextNodeWaitsForTheEndAndForTheResult() {
        assertThat(arbiter.begin("db", "a", 1, FIRST, FIRST, 0)).isTrue();
        assertThat(arbiter.begin("db", "b", 2, FIRST, FIRST, 0)).isFalse();
        assertThat(arbiter.begin("web", "b", 3, null, null, 0)).isTrue();
        arbiter.end("db", "a", 1, SECOND, 0);
        assertThat(arbiter.begin("db", "b", 2, FIRST, FIRST, 0)).isFalse();
        assertThat(arbiter.begin("db", "b", 2, SECOND, FIRST, 0)).isTrue();
    }

    @Test
    void aNodeThatKnowsLessThanTheArbiterWaits() {
        assertThat(arbiter.begin("db", "b", 1, null, FIRST, 0)).isFalse();
        assertThat(arbiter.begin("db", "b", 1, FIRST, SECOND, 0)).isFalse();
    }

    @Test
    void aLateEndDoesNotEndTheHoldersNextTurn() {
        assertThat(arbiter.begin("db", "a", 1, null, null, 0)).isTrue();
        assertThat(arbiter.begin("db", "a", 2, FIRST, null, 0)).isTrue();
        arbiter.end("db", "a", 1, FIRST, 0);
        assertThat(arbiter.begin("db", "b", 3, FIRST, FIRST, 0)).isFalse();
    }

    @Test
    void turnsAreBoundedAndExpire() {
        for (int i = 0; i < TurnArbiter.MAX_TURNS; i++) {
            assertThat(arbiter.begin("s" + i, "a", i, null, null, 0)).isTrue();
        }
        assertThat(arbiter.begin("db", "b", 1, null, null, LEASE - 1)).isFalse();
        assertThat(arbiter.begin("s0", "b", 1, null, null, LEASE - 1)).isFalse();
        assertThat(arbiter.begin("s0", "b", 1, null, null, LEASE)).isTrue();
    }
}
