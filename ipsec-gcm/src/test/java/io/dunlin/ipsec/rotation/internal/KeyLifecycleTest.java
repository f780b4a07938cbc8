package io.dunlin.ipsec.rotation.internal;

import static io.dunlin.ipsec.rotation.internal.TestKeys.GRACE;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K1;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K2;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K3;
import static io.dunlin.ipsec.rotation.internal.TestKeys.NEW_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.OWN_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.RETRY;
import static io.dunlin.ipsec.rotation.internal.TestKeys.isWiped;
import static io.dunlin.ipsec.rotation.internal.TestKeys.keyId;
import static io.dunlin.ipsec.rotation.internal.TestKeys.receivePacket;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringOf;
import static io.dunlin.ipsec.rotation.internal.TestKeys.spiOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Fetch;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Grant;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Offer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Follows keys through one {@link Rotation}, from being generated or fetched to being wiped. */
class KeyLifecycleTest {
    @Test
    void theLeaderGeneratesTheFirstKeyAfterTheGracePeriod() {
        var node = new ScriptedNode(KeyRing.EMPTY);
        node.run(GRACE - RETRY);
        assertThat(node.keys()).isEmpty();
        assertThat(node.rotation.isSteady()).isFalse();

        node.run(RETRY);
        assertThat(node.stored.keys()).hasSize(1);
    }

    @Test
    void onlyTheLeaderGeneratesTheFirstKeyAtOnceIfAllMembersAreKnown() {
        var leader = new ScriptedNode(KeyRing.EMPTY, "b");
        var follower = new ScriptedNode(KeyRing.EMPTY, "0");
        leader.agree("b");
        follower.agree("0");
        for (ScriptedNode node : List.of(leader, follower)) {
            node.rotation.knowsAllMembers();
            node.tick();
        }

        assertThat(leader.keys()).hasSize(1);
        assertThat(follower.keys()).isEmpty();
    }

    @Test
    void aNewBootIdPostponesTheNextKeyByAGracePeriod() {
        var node = new ScriptedNode(ringOf(K1));
        node.run(GRACE);
        node.rotation.rotate();
        node.rotation.restart(NEW_BOOT, node.nowNanos);

        node.run(GRACE - RETRY);
        assertThat(node.keys()).containsExactly(K1);
        node.run(RETRY);
        assertThat(node.keys()).hasSize(2);
    }

    @Test
    void aFetchIsAnsweredWithTheNewestKey() {
        var node = new ScriptedNode(ringOf(K1, K2), "b");
        node.receive("b", new Fetch());

        assertThat(node.sent("b", Grant.class))
                .extracting(grant -> grant.key().id())
                .containsExactly(K2);
    }

    @Test
    void anAnnouncedKeyIsFetchedAtOnceAndAgainAfterTheRetryInterval() {
        var node = new ScriptedNode(ringOf(K1), "b");
        node.agree("b", K1, K2);
        assertThat(node.sent("b", Fetch.class)).hasSize(1);

        node.run(RETRY);
        assertThat(node.sent("b", Fetch.class)).hasSize(2);
    }

    @Test
    void aGrantedKeyIsStoredPublishedAndOfferedAtOnce() {
        var node = new ScriptedNode(ringOf(K1), "b");
        node.agree("b", K1, K2);
        node.grant("b", K2);

        assertThat(node.stored.newest()).isEqualTo(K2);
        assertThat(node.lastStatus("b").offers())
                .extracting(Offer::spi)
                .hasSize(2)
                .hasSameElementsAs(node.published.inbound().keySet());
    }

    @Test
    void aGrantForARequestFromBeforeThePeerLeftIsIgnored() {
        var node = new ScriptedNode(ringOf(K1), "b");
        node.agree("b", K1, K2);
        node.rotation.forget("b");
        node.setLiving("b");
        node.grant("b", K2);

        assertThat(node.keys()).containsExactly(K1);
    }

    @Test
    void theOnlySourceOfAKeyMaySupplyTheNextAsSoonAsNoRotationIsInProgress() {
        var node = new ScriptedNode(KeyRing.EMPTY, "b");
        node.agree("b", K1);
        node.grant("b", K1);
        node.tick();
        node.agree("b", K1, K2);
        node.grant("b", K2);
        node.tick();
        node.agree("b", K1, K2, K3);
        node.grant("b", K3);

        assertThat(node.keys()).containsExactly(K1, K2);
    }

    @Test
    void aFullRingDropsItsOldestUnusedKeyForANewerOne() {
        var node = new ScriptedNode(
                ringOf(LongStream.rangeClosed(1, 8).mapToObj(TestKeys::keyId).toArray(KeyId[]::new)), "b");
        node.agree("b", K1, keyId(9));
        node.grant("b", keyId(9));

        assertThat(node.keys()).hasSize(8).contains(K1, keyId(9)).doesNotContain(K2);
    }

    @Test
    void aReplacedKeyIsWipedAfterOneGracePeriodAndItsAssociationsAfterAnother() {
        KeyRing ring = ringOf(K1);
        var node = new ScriptedNode(ring, "b");
        node.agree("b", K1, K2);
        OutboundSa old = node.outbound("b");
        node.grant("b", K2);
        node.tick();
        assertThat(node.outbound("b").spi()).isEqualTo(spiOf(K2));
        assertThat(node.rotation.waitingFor()).containsExactly("b");

        node.agree("b", K2);
        assertThat(node.rotation.isSteady()).isFalse();
        node.run(GRACE);
        assertThat(ring.keys()).allMatch(TestKeys::isWiped);
        assertThat(node.published.inbound()).hasSize(1);
        assertThat(isWiped(old)).isFalse();

        node.run(GRACE);
        assertThat(isWiped(old)).isTrue();
    }

    @Test
    void aLaggingPeerLearnsAtOnceThatItsKeyIsWithdrawn() {
        var node = new ScriptedNode(ringOf(K1, K2), "b", "c");
        for (long passed = 0; passed < RotationSchedule.TIMEOUT * GRACE; passed += GRACE) {
            node.agree("b", K1, K2);
            node.agree("c", K2);
            node.run(GRACE);
        }

        assertThat(node.lastStatus("b").offers()).extracting(Offer::key).containsExactly(K2);
        assertThat(node.lastStatus("c").offers()).extracting(Offer::key).containsExactly(K2);
        assertThat(node.keys()).containsExactly(K1, K2);
    }

    @Test
    void aNodeThatWasPausedKeepsTheKeyOfALaggingPeer() {
        var node = new ScriptedNode(ringOf(K1, K2), "b", "c");
        node.agree("b", K1, K2);
        node.agree("c", K2);
        node.run(GRACE);

        node.nowNanos += RotationSchedule.TIMEOUT * GRACE;
        node.run(2 * GRACE);

        assertThat(node.lastStatus("b").offers()).extracting(Offer::key).containsExactly(K1, K2);
    }

    @Test
    void onlyTheKeyWithWhichAFailedPeerStillSendsIsKept() {
        var node = new ScriptedNode(ringOf(K1, K2, K3), "b");
        node.agree("b", K2);
        Spi spi = node.lastStatus("b").offers().get(1).spi();
        node.setLiving();
        receivePacket(requireNonNull(node.published.inbound().get(spi)).sa(), K2);

        node.run(GRACE);
        assertThat(node.keys()).containsExactly(K2, K3);
    }

    @Test
    void theKeyOfASilentFailedPeerIsNotKept() {
        var node = new ScriptedNode(ringOf(K1, K2), "b");
        node.agree("b", K1);
        node.setLiving();

        node.run(GRACE);
        assertThat(node.keys()).containsExactly(K2);
    }

    @Test
    void aRingWithAnAbsurdEpochIsWipedAndTheNodeTakesANewBootId() {
        KeyRing absurd = ringOf(K1, keyId(KeyId.MAX_EPOCH));
        var node = new ScriptedNode(absurd, "b");

        assertThat(node.keys()).isEmpty();
        assertThat(absurd.keys()).allMatch(TestKeys::isWiped);
        assertThat(node.lastStatus("b").from()).isNotEqualTo(OWN_BOOT);
    }

    @Test
    void theDueTimeIsCappedAndStoredOnceWhenTheClockIsSetBack() {
        var node = new ScriptedNode(ringOf(K1));
        node.wallMillis -= 100 * TestCluster.HOUR;
        node.tick();
        KeyRing capped = node.stored;
        node.tick();

        assertThat(capped.dueMillis()).isEqualTo(node.wallMillis + 12 * TestCluster.HOUR);
        assertThat(node.stored).isSameAs(capped);
    }

    @Test
    void closingWithdrawsTheTableAndWipesAllKeys() {
        KeyRing ring = ringOf(K1);
        var node = new ScriptedNode(ring, "b");
        node.agree("b", K1);
        OutboundSa sa = node.outbound("b");

        node.rotation.close();

        assertThat(node.published).isEqualTo(AssociationTable.EMPTY);
        assertThat(isWiped(sa)).isTrue();
        assertThat(ring.keys()).allMatch(TestKeys::isWiped);
    }

    @Test
    void closingDuringAGracePeriodWipesTheRetiredAssociationsToo() {
        var node = new ScriptedNode(ringOf(K1), "b");
        node.agree("b", K1);
        OutboundSa retired = node.outbound("b");
        node.rotation.restart(NEW_BOOT, node.nowNanos);
        node.agree("b", K1);
        OutboundSa current = node.outbound("b");

        node.rotation.close();

        assertThat(List.of(retired, current)).allMatch(TestKeys::isWiped);
    }
}
