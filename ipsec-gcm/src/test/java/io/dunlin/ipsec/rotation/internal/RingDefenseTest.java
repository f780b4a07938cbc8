package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Grant;
import io.dunlin.ipsec.rotation.internal.TestCluster.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what keeps one member, or the loss of gossip, from damaging the ring. None of it needs certificates. */
class RingDefenseTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration PATIENCE = TestCluster.CONFIG.grace().multipliedBy(RotationSchedule.TIMEOUT);

    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        assertThat(cluster.oracle.repetitions()).isZero();
        List.copyOf(cluster.nodes.keySet()).forEach(cluster::stop);
    }

    private static RingKey key(long epoch) {
        return RingKey.random(new KeyId(epoch, 7), 16, new SplittableRandom(epoch));
    }

    private static KeyRing ring(long epoch) {
        return KeyRing.EMPTY.with(key(epoch), TestCluster.START + 12 * TestCluster.HOUR);
    }

    private void start(long epoch) {
        List.of("a", "b", "c").forEach(name -> cluster.start(name, ring(epoch)));
        cluster.advance(MINUTE);
    }

    private void assertTraffic(String one, String other) {
        assertThat(cluster.packet(one, other)).isPresent();
        assertThat(cluster.packet(other, one)).isPresent();
    }

    @Test
    void aGrantThatWasNotRequestedIsIgnored() {
        start(1);

        try (RingKey key = key(2)) {
            cluster.inject("c", "a", RotationCodec.encode(new Grant(key, 0)));
        }
        cluster.advance(MINUTE);

        assertThat(cluster.node("a").epoch()).isOne();
    }

    @ParameterizedTest
    @ValueSource(longs = {KeyFetcher.MAX_STEP, KeyFetcher.MAX_STEP + 1})
    void onePeerCanRaiseTheEpochByAtMostOneStep(long step) {
        start(1);

        cluster.start("d", ring(1 + step));
        cluster.advance(MINUTE);

        assertThat(cluster.node("a").epoch()).isEqualTo(step == KeyFetcher.MAX_STEP ? 1 + step : 1);
    }

    @Test
    void aNewNodeFollowsTheMajorityToADistantEpoch() {
        start(1L << 40);

        cluster.start("d");
        cluster.advance(Duration.ofSeconds(3));

        assertTraffic("a", "d");
    }

    @Test
    void ringsThatStoreTheHighestEpochAreReplaced() {
        start(KeyId.MAX_EPOCH);
        assertTraffic("a", "b");

        cluster.node("b").rotation.rotate();
        cluster.advance(MINUTE);

        assertThat(cluster.restart("c").epoch()).isEqualTo(2);
    }

    @Test
    void aRotationGoesOnWithoutASilentLeader() {
        start(1);
        cluster.node("a").isPaused = true;

        cluster.node("c").rotation.rotate();
        for (long minute = 0; minute < 2 * PATIENCE.toMinutes() + 3; minute++) {
            cluster.advance(MINUTE);
            assertTraffic("b", "c");
        }

        assertThat(cluster.node("c").epoch()).isEqualTo(2);
        assertThat(cluster.node("c").ring().hasSingleKey()).isTrue();
    }

    /** Only b has exchanged statuses with c since the snapshot, so nothing confirms its report. */
    @Test
    void aRollbackThatOnePeerReportsReplacesEveryAssociationWithoutCuttingOffTheOthers() {
        start(1);
        int moment = cluster.node("c").moment();
        cluster.tap = message -> !message.from().equals("a") && !message.to().equals("a");
        cluster.advance(MINUTE.multipliedBy(5));
        assertTraffic("b", "c");
        cluster.tap = _ -> true;
        TestNode restored = cluster.restoreSnapshot("c", moment);
        OutboundSa toA = restored.rotation.table().outbound().get("a");

        cluster.advance(MINUTE.multipliedBy(2));

        assertThat(restored.rotation.isSetBack()).isFalse();
        assertThat(restored.rotation.table().outbound().get("a")).isNotSameAs(toA);
        assertTraffic("a", "c");
        assertTraffic("b", "c");
    }

    @Test
    void peersThatOnlyGossipHasLostKeepTheirKeyThroughRotationsForAnHour() {
        start(1);
        cluster.cutOff("c");
        assertTraffic("a", "c");

        for (int rotation = 0; rotation < 2; rotation++) {
            cluster.node("a").rotation.rotate();
            cluster.node("c").rotation.rotate();
            cluster.advance(Duration.ofMinutes(29));
            assertTraffic("a", "c");
        }
        assertThat(cluster.node("a").epoch()).isEqualTo(3);
        assertThat(cluster.node("b").ring().hasSingleKey())
                .as("b has had no packet from c")
                .isTrue();

        cluster.advance(Duration.ofMinutes(3));
        assertThat(cluster.node("a").ring().hasSingleKey()).isTrue();
    }
}
