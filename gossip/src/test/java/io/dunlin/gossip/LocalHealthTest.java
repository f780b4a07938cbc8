package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LocalHealthTest {
    @Test
    void staysBetweenZeroAndTheMaximum() {
        var health = new LocalHealth(8);
        health.improve();
        assertThat(health.score()).isZero();
        health.degrade(100);
        assertThat(health.score()).isEqualTo(7);
        health.improve();
        assertThat(health.score()).isEqualTo(6);
    }

    @Test
    void scalesDurationsByTheScorePlusOne() {
        var health = new LocalHealth(8);
        assertThat(health.scale(Duration.ofSeconds(1))).isEqualTo(1_000_000_000L);
        health.degrade(3);
        assertThat(health.scale(Duration.ofSeconds(1))).isEqualTo(4_000_000_000L);
    }

    @Test
    void isSwitchedOffByAMaximumOfOne() {
        var health = new LocalHealth(1);
        health.degrade(5);
        assertThat(health.score()).isZero();
    }
}
