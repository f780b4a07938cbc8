package io.dunlin.node.packet.workers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class PaddingBenefitTest {
    private static final long MILLISECOND = 1_000_000;

    private final PaddingBenefit benefit = new PaddingBenefit(0);
    private final Random random = new Random(1);
    private long now;

    /**
     * Simulates traffic, and returns the share of the time with padding.
     *
     * @param gain the factor by which padding changes the packet rate
     * @param noise the standard deviation of a period's rate, relative to its mean
     */
    private double run(int seconds, double load, double gain, double noise) {
        int padded = 0;
        double speed = 1;
        for (int millisecond = 0; millisecond < seconds * 1000; millisecond++) {
            if (millisecond % 10 == 0) {
                speed = Math.max(0.1, 1 + noise * random.nextGaussian());
            }
            padded += benefit.isPadding() ? 1 : 0;
            now += MILLISECOND;
            benefit.add(
                    now - (long) (load * MILLISECOND), now, (int) (1000 * speed * (benefit.isPadding() ? gain : 1)));
        }
        return padded / (seconds * 1000.0);
    }

    @Test
    void aWorkerWithTimeToSpareNeverPads() {
        assertThat(run(10, 0.25, 1.3, 0.1)).isZero();
    }

    @Test
    void aWorkerThatIsTheBottleneckPadsDespiteNoise() {
        var _ = run(1, 0.5, 1.12, 0.14);

        assertThat(run(60, 0.5, 1.12, 0.14)).isGreaterThan(0.85);
    }

    @Test
    void aFullLinkGetsOnlyRareTrials() {
        var _ = run(1, 0.7, 0.85, 0.03);

        assertThat(run(60, 0.7, 0.85, 0.03)).isBetween(0.01, 0.05);
    }

    @Test
    void aSteadyRateThatPaddingDoesNotRaiseGetsOnlyRareTrials() {
        var _ = run(10, 0.5, 1, 0.02);

        assertThat(run(60, 0.5, 1, 0.02)).isLessThan(0.06);
    }

    /** In the direction in which a full link has room, padding changes nothing. */
    @Test
    void paddingThatHasStoppedHelpingEndsSoon() {
        var _ = run(10, 0.9, 1.25, 0);
        var _ = run(4, 0.5, 1, 0.01);

        assertThat(run(10, 0.5, 1, 0.01)).isLessThan(0.06);
    }

    @Test
    void theVerdictFollowsTheBottleneckWithinSeconds() {
        var _ = run(10, 0.9, 1.25, 0);
        var _ = run(2, 0.9, 0.85, 0);
        assertThat(run(1, 0.9, 0.85, 0)).isLessThan(0.1);

        var _ = run(2, 0.9, 1.25, 0);
        assertThat(run(1, 0.9, 1.25, 0)).isGreaterThan(0.9);
    }

    @Test
    void aBurstAfterAPauseOfTheTrafficOrOfTheJvmIsNotPadded() {
        var _ = run(10, 0.9, 1.25, 0);
        now += 1000 * MILLISECOND;
        benefit.add(now - 1000, now, 1);
        assertThat(benefit.isPadding()).isFalse();

        benefit.add(now, now + 1000 * MILLISECOND, 100);
        assertThat(benefit.isPadding()).isFalse();
    }
}
