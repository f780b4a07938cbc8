package io.dunlin.ipsec.rotation.internal;

import static io.dunlin.ipsec.rotation.internal.TestKeys.K1;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K2;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K3;
import static io.dunlin.ipsec.rotation.internal.TestKeys.NEW_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.OWN_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.PEER_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.RETRY;
import static io.dunlin.ipsec.rotation.internal.TestKeys.offersOf;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.rotation.internal.RotationMessage.Status;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerTest {
    private static final long NOW = 1_000 * RETRY;
    private static final long QUICK_RETRY = Duration.ofMillis(200).toNanos();
    private static final Peer.Advertisement STATE = new Peer.Advertisement(PEER_BOOT, false, K1, null, List.of());

    private final Peer peer = new Peer("b", 10, TestKeys.exchangedKeys());

    @BeforeEach
    void meetThePeer() {
        peer.setAlive(true);
        offer(K1);
        offer(K1);
    }

    private Status send() {
        return peer.nextStatus(OWN_BOOT, STATE, NOW);
    }

    /** Sends a status, which the peer answers with offers. */
    private void offer(KeyId... keys) {
        assertThat(peer.apply(status(PEER_BOOT, send().number(), keys), OWN_BOOT))
                .isTrue();
    }

    private static Status status(BootId from, long seen, KeyId... keys) {
        return new Status(from, OWN_BOOT, 5, seen, false, false, keys[keys.length - 1], keys[0], offersOf(keys));
    }

    @Test
    void aDelayedStatusIsIgnored() {
        var delayed = new Status(PEER_BOOT, OWN_BOOT, 4, 0, false, true, K2, K2, offersOf(K2));

        assertThat(peer.apply(delayed, OWN_BOOT)).isFalse();
        assertThat(peer.newest()).isEqualTo(K1);
        assertThat(peer.wantsRotation()).isFalse();
    }

    @Test
    void offersToAnotherRunOfThisNodeAreIgnored() {
        peer.apply(new Status(PEER_BOOT, NEW_BOOT, 6, 0, false, true, K2, K2, offersOf(K2)), OWN_BOOT);

        assertThat(peer.offered(K2)).isNull();
        assertThat(peer.newest()).isEqualTo(K2);
        assertThat(peer.wantsRotation()).isTrue();
    }

    @Test
    void aNewBootIdIsAdoptedOnlyWhenItAcknowledgesAChallenge() {
        long earlier = send().number();
        assertThat(peer.apply(status(NEW_BOOT, earlier, K2), OWN_BOOT)).isFalse();
        assertThat(peer.unverifiedBootId()).isEqualTo(NEW_BOOT);
        long challenge = peer.challenge(OWN_BOOT, NEW_BOOT).number();

        assertThat(peer.apply(status(NEW_BOOT, earlier, K2), OWN_BOOT)).isFalse();
        assertThat(peer.apply(status(NEW_BOOT, challenge + 100, K2), OWN_BOOT)).isFalse();
        assertThat(peer.apply(status(NEW_BOOT, challenge, K2), OWN_BOOT)).isTrue();

        assertThat(peer.incarnation()).isEqualTo(new Incarnation("b", NEW_BOOT));
        assertThat(peer.isSuspended()).isTrue();
    }

    @Test
    void aRestartClearsTheRejectionOfAPeer() {
        peer.inbox().setRejected(true);
        peer.apply(status(NEW_BOOT, 0, K1), OWN_BOOT);
        assertThat(peer.isUnauthenticated()).isTrue();

        peer.apply(status(NEW_BOOT, send().number(), K1), OWN_BOOT);
        assertThat(peer.isUnauthenticated()).isFalse();
    }

    @Test
    void aPeerThatReturnsMustConfirmItsStateButIsNotSuspended() {
        peer.setAlive(false);
        assertThat(peer.isParticipating()).isFalse();
        peer.setAlive(true);
        assertThat(peer.isConfirmed()).isFalse();
        assertThat(peer.isSuspended()).isFalse();

        offer(K1);
        assertThat(peer.isConfirmed()).isTrue();
    }

    @Test
    void anAcknowledgmentCannotCoverFutureStatuses() {
        peer.apply(status(PEER_BOOT, 1_000, K1), OWN_BOOT);
        peer.requireConfirmation();

        assertThat(peer.isSuspended()).isTrue();
    }

    @Test
    void prefersTheCurrentKeyThenTheNewestAndNeverReturnsToAnOlderOne() {
        KeyRing ring = ringOf(K1, K2, K3);
        offer(K1, K2, K3);
        assertThat(peer.selectKey(ring)).isEqualTo(K1);
        offer(K2, K3);
        assertThat(peer.selectKey(ring)).isEqualTo(K3);
        offer(K1, K2);
        assertThat(peer.selectKey(ring)).isNull();
    }

    @Test
    void aReportedRollbackTaintsTheKeysOfBothNodesUntilALaterOneIsSelected() {
        KeyRing ring = ringOf(K1, K2, K3);
        peer.suspectRollback(status(PEER_BOOT, 100, K2), ringOf(K1));

        offer(K2);
        assertThat(peer.selectKey(ring)).isEqualTo(K2);
        assertThat(peer.isRollbackWitness()).isTrue();

        offer(K3);
        assertThat(peer.selectKey(ring)).isEqualTo(K3);
        assertThat(peer.isRollbackWitness()).isFalse();
    }

    @Test
    void aRollbackThatANewRunReportsIsRememberedWhenThatRunIsAdopted() {
        Status report = status(NEW_BOOT, 100, K1);
        peer.suspectRollback(report, ringOf(K1, K2));
        peer.apply(report, OWN_BOOT);

        assertThat(peer.apply(status(NEW_BOOT, send().number(), K1), OWN_BOOT)).isTrue();
        assertThat(peer.lastSuspectKey()).isEqualTo(K2);
    }

    @Test
    void numberingContinuesAfterAReportedRollbackWithoutAffectingFuturePeers() {
        long before = send().number();
        peer.suspectRollback(status(PEER_BOOT, 100, K1), ringOf(K1));

        assertThat(send().number()).isEqualTo(101);
        assertThat(peer.sequence()).isEqualTo(before + 1);
    }

    @Test
    void aReportedRollbackCannotBringTheNumberingNearAnOverflow() {
        long before = send().number();
        peer.suspectRollback(status(PEER_BOOT, 1L << 62, K1), ringOf(K1));

        assertThat(send().number()).isEqualTo(before + 1);
    }

    @Test
    void aPollAsksForOneAnswerWithoutANewNumber() {
        long before = send().number();
        peer.poll();

        assertThat(send()).returns(true, Status::answer).returns(before, Status::number);
        assertThat(send().answer()).isFalse();
    }

    @Test
    void aPeerWithoutKeysGetsSixQuickRetransmissionsAndThenRegularOnes() {
        peer.requestAck();
        for (int i = 1; i <= 7; i++) {
            long delay = i <= 6 ? QUICK_RETRY : RETRY;
            assertThat(send().answer()).isTrue();
            assertThat(peer.transmissions()).isEqualTo(i);
            assertThat(peer.isDue(NOW + delay - 1, RETRY, 0)).isFalse();
            assertThat(peer.isDue(NOW + delay, RETRY, 0)).isTrue();
        }
        assertThat(peer.isDue(NOW + RETRY, RETRY, 2 * RETRY))
                .as("during a backoff")
                .isFalse();

        offer(K1);
        assertThat(peer.isDue(NOW + RETRY, RETRY, 0)).isFalse();
    }

    @Test
    void theTableIsRebuiltOnlyIfTheEntryChanges() {
        assertThat(peer.updateTableEntry(null)).isTrue();
        assertThat(peer.updateTableEntry(null)).isFalse();
    }
}
