package io.dunlin.overlay.join;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeerConfirmationTest {
    private Duration now = Duration.ZERO;

    private boolean await(Duration firstPeerTimeout, PeerConfirmation.Round round) throws InterruptedException {
        return new PeerConfirmation(round, () -> now.toNanos(), time -> now = now.plus(time))
                .await(firstPeerTimeout)
                .isComplete();
    }

    @Test
    void waitsForASlowJoinAndThenForThePeersState() throws InterruptedException {
        assertThat(await(
                        Duration.ofSeconds(10),
                        () -> now.toSeconds() < 4 ? Map.of() : Map.of("a", now.toSeconds() >= 6)))
                .isTrue();
        assertThat(now).hasSeconds(6);
    }

    @Test
    void givesUpOnAPeerThatNeverConfirms() throws InterruptedException {
        assertThat(await(Duration.ofSeconds(10), () -> Map.of("a", true, "b", false)))
                .isFalse();
        assertThat(now).hasSeconds(1);
    }

    @Test
    void waitsForAsLongAsConfirmationsKeepComing() throws InterruptedException {
        assertThat(await(Duration.ZERO, () -> Map.of("a", true, "b", now.toMillis() > 900, "c", now.toMillis() > 1800)))
                .isTrue();
    }

    @Test
    void waitsLongerForTheFirstConfirmation() throws InterruptedException {
        assertThat(await(Duration.ZERO, () -> Map.of("a", false))).isFalse();
        assertThat(now).hasSeconds(3);
    }

    @Test
    void theOnlyNodeDoesNotWait() throws InterruptedException {
        assertThat(await(Duration.ZERO, Map::of)).isTrue();
        assertThat(now).isZero();
    }

    private void awaitRest(PeerConfirmation.PartialRound rest) throws InterruptedException {
        new PeerConfirmation(Map::of, () -> now.toNanos(), time -> now = now.plus(time))
                .awaitRest(rest, Set.of("m0"), Duration.ofSeconds(1).toNanos());
    }

    @Test
    void theRestOfALargeClusterIsAskedWithoutPauses() throws InterruptedException {
        var rounds = new AtomicInteger();
        awaitRest(confirmed -> confirmed.size() == 200 ? Map.of() : Map.of("m" + rounds.incrementAndGet(), true));
        assertThat(rounds).hasValue(199);
        assertThat(now).isZero();
    }

    @Test
    void aStragglerAmongTheRestIsAskedUntilTheDeadline() throws InterruptedException {
        awaitRest(_ -> Map.of("m1", false));
        assertThat(now).hasSeconds(1);
    }
}
