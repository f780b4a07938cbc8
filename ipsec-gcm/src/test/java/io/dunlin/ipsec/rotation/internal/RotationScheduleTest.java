package io.dunlin.ipsec.rotation.internal;

import static io.dunlin.ipsec.rotation.internal.TestKeys.GRACE;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K1;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K2;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K3;
import static io.dunlin.ipsec.rotation.internal.TestKeys.OWN_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.PEER_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.keyId;
import static io.dunlin.ipsec.rotation.internal.TestKeys.offersOf;
import static io.dunlin.ipsec.rotation.internal.TestKeys.receivePacket;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringKey;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Status;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RotationScheduleTest {
    private static final long START = 1_000 * GRACE;
    private static final long OVERDUE = START + Duration.ofMinutes(5).toNanos();

    private final Peers peers = new Peers(TestKeys.exchangedKeys());
    private final RotationSchedule schedule =
            new RotationSchedule(peers, RotationConfig.DEFAULT, new SplittableRandom(1));
    private final KeyRing pending = ringOf(K1, K2);
    private final KeyRing promoted = pending.promote(K2);

    @BeforeEach
    void onePeerLagsAndOneHasSwitched() {
        peers.setAlive(Set.of("b", "c"));
        report("b", K1);
        report("c", K2);
    }

    /** Lets a peer report that it offers only one key, and sends with it. */
    private void report(String name, KeyId key) {
        requireNonNull(peers.get(name))
                .apply(new Status(PEER_BOOT, OWN_BOOT, 1, 0, false, false, key, key, offersOf(key)), OWN_BOOT);
    }

    private void failWhileStillSending() {
        Peer peer = requireNonNull(peers.get("b"));
        InboundSa sa =
                requireNonNull(new Associations(new Incarnation("a", OWN_BOOT), 1, 0).inbound(ringKey(K1), peer));
        peers.setAlive(Set.of("c"));
        peer.watchInbound(sa);
        receivePacket(sa, K1);
        assertThat(schedule.expired(promoted, START)).isEmpty();
        assertThat(schedule.expired(promoted, START + GRACE)).isEmpty();
    }

    @Test
    void aPromotionWaitsFiveMinutesForALaggingPeer() {
        assertThat(schedule.nextCurrent(pending, START)).isNull();
        assertThat(schedule.nextCurrent(pending, OVERDUE - 1)).isNull();
        assertThat(schedule.nextCurrent(pending, OVERDUE)).isEqualTo(K2);
    }

    @Test
    void aPauseExtendsTheWaitForAPromotion() {
        assertThat(schedule.nextCurrent(pending, START)).isNull();
        schedule.onPause(GRACE);

        assertThat(schedule.nextCurrent(pending, OVERDUE + GRACE - 1)).isNull();
        assertThat(schedule.nextCurrent(pending, OVERDUE + GRACE)).isEqualTo(K2);
    }

    @Test
    void aPauseExtendsTheGracePeriod() {
        report("b", K2);
        assertThat(schedule.expired(promoted, START)).isEmpty();
        schedule.onPause(GRACE);

        assertThat(schedule.expired(promoted, START + 2 * GRACE - 1)).isEmpty();
        assertThat(schedule.expired(promoted, START + 2 * GRACE)).containsExactly(K1);
    }

    @Test
    void noStepIsTakenWithoutHalfOfThePeers() {
        report("c", K1);
        for (long now : new long[] {START, OVERDUE, OVERDUE + GRACE}) {
            assertThat(schedule.nextCurrent(pending, now)).isNull();
            assertThat(schedule.expired(promoted, now)).isEmpty();
        }
    }

    @Test
    void aReplacedKeyExpiresAGracePeriodAfterItsLastUse() {
        assertThat(schedule.expired(promoted, START - GRACE)).isEmpty();
        report("b", K2);

        assertThat(schedule.expired(promoted, START)).isEmpty();
        assertThat(schedule.expired(promoted, START + GRACE - 1)).isEmpty();
        assertThat(schedule.isIdle(promoted)).isFalse();
        assertThat(schedule.expired(promoted, START + GRACE)).containsExactly(K1);
    }

    @Test
    void theKeyOfALaggingPeerIsWithdrawnAGracePeriodBeforeItExpires() {
        assertThat(schedule.expired(promoted, START)).isEmpty();
        assertThat(schedule.expired(promoted, OVERDUE - 1)).isEmpty();
        assertThat(schedule.withdrawn()).isEmpty();

        assertThat(schedule.expired(promoted, OVERDUE)).isEmpty();
        assertThat(schedule.withdrawn()).containsExactly(K1);
        assertThat(schedule.expired(promoted, OVERDUE + GRACE)).containsExactly(K1);

        schedule.forget(K1);
        assertThat(schedule.withdrawn()).isEmpty();
    }

    @Test
    void theKeyOfAFailedPeerThatStillSendsIsKeptForAnHourWithoutBlockingRotations() {
        long end = START + Duration.ofHours(1).toNanos();
        failWhileStillSending();

        assertThat(schedule.expired(promoted, end - 1)).isEmpty();
        assertThat(schedule.isIdle(promoted)).isTrue();
        assertThat(schedule.dispensable(promoted)).isNull();
        assertThat(schedule.expired(promoted, end)).containsExactly(K1);
    }

    @Test
    void aFailedPeerThatReturnsGetsTimeToSwitch() {
        failWhileStillSending();
        peers.setAlive(Set.of("b", "c"));

        assertThat(schedule.expired(promoted, OVERDUE)).isEmpty();
        assertThat(schedule.expired(promoted, OVERDUE + GRACE)).isEmpty();
        assertThat(schedule.withdrawn()).isEmpty();
    }

    @Test
    void theOldestKeyThatIsNeitherCurrentNorInUseIsDispensable() {
        report("b", K2);

        assertThat(schedule.dispensable(ringOf(K1, K2, K3, keyId(4)))).isEqualTo(K3);
    }

    @Test
    void followersTakeOverFromASilentLeaderDuringTheSecondMinute() {
        assertThat(takeoverSeconds())
                .allMatch(seconds -> seconds >= 60 && seconds <= 120)
                .hasSizeGreaterThan(10);
    }

    @Test
    void theFollowersOfALargeClusterSpreadOverOneSecondEach() {
        peers.setAlive(
                Set.copyOf(IntStream.range(0, 300).mapToObj(Integer::toString).toList()));

        assertThat(takeoverSeconds())
                .allMatch(seconds -> seconds <= 60 + peers.size())
                .anyMatch(seconds -> seconds > 240);
    }

    /** Returns the distinct waits for the leader in thirty rotations. */
    private Set<Integer> takeoverSeconds() {
        var waits = new HashSet<Integer>();
        for (int i = 0; i < 30; i++) {
            assertThat(schedule.isLeaderOverdue(false, START)).isFalse();
            waits.add(IntStream.range(0, 1_000)
                    .filter(second -> schedule.isLeaderOverdue(
                            true, START + Duration.ofSeconds(second).toNanos()))
                    .findFirst()
                    .orElseThrow());
        }
        return waits;
    }
}
