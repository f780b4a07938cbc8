package io.dunlin.ipsec.rotation.internal;

import static io.dunlin.ipsec.rotation.internal.TestKeys.ENGINE;
import static io.dunlin.ipsec.rotation.internal.TestKeys.GRACE;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K1;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K2;
import static io.dunlin.ipsec.rotation.internal.TestKeys.NEW_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.OWN_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.PEER_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.RETRY;
import static io.dunlin.ipsec.rotation.internal.TestKeys.offersOf;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.EspSeal;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Status;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Disturbs a {@link Rotation} that agrees with both of its peers, and checks what it sends and publishes. */
class SteadyRotationTest {
    private final ScriptedNode node = new ScriptedNode(ringOf(K1), "b", "c");
    private final Rotation rotation = node.rotation;

    @BeforeEach
    void agree() {
        node.agree("b", K1);
        node.agree("c", K1);
        assertThat(rotation.isSteady()).isTrue();
    }

    private void askForReply(String peer, long seen) {
        node.receive(peer, new Status(PEER_BOOT, OWN_BOOT, 100, seen, true, false, K1, K1, offersOf(K1)));
    }

    @Test
    void anUndisturbedNodeSendsAndPublishesNothing() {
        AssociationTable table = node.published;
        node.outbox.clear();
        node.setLiving("b", "c");
        node.run(GRACE - RETRY);

        assertThat(node.outbox).isEmpty();
        assertThat(node.published).isSameAs(table).isSameAs(rotation.table());
        assertThat(rotation.protection()).isEqualTo(Map.of("b", KeyProtection.PAIRWISE, "c", KeyProtection.PAIRWISE));
        assertThat(rotation.unauthenticated()).isEmpty();
    }

    @Test
    void onePeerIsPolledInEachGracePeriod() {
        node.outbox.clear();
        node.run(GRACE);

        assertThat(node.outbox).hasSize(1);
        assertThat(rotation.isSteady()).isFalse();
    }

    @Test
    void repliesWaitUntilTheBatchIsSettled() {
        askForReply("b", 0);
        node.hear("c", K1);
        node.outbox.clear();
        assertThat(rotation.isSteady()).isFalse();

        node.settle();
        assertThat(node.outbox).extracting(TestCluster.Message::to).containsExactly("b");
    }

    @Test
    void settlingAgainDoesNothing() {
        node.agree("b", K1, K2);
        node.outbox.clear();
        node.nowNanos += RETRY;
        node.settle();

        assertThat(node.outbox).isEmpty();
    }

    @Test
    void aPeerThatHasLeftLosesItsAssociationsAndItsReply() {
        node.outbox.clear();
        askForReply("b", 0);
        askForReply("c", 0);

        rotation.forget("b");
        assertThat(node.published.outbound()).containsOnlyKeys("c");
        assertThat(node.published.inbound()).hasSize(1);

        node.settle();
        assertThat(node.outbox).extracting(TestCluster.Message::to).containsExactly("c");
    }

    @Test
    void expeditingSettlesOnlyTheNamedPeers() {
        node.setLiving("b", "c", "d", "e");
        node.tick();
        node.hear("d", K1);
        node.hear("e", K1);
        node.outbox.clear();

        rotation.expedite(List.of("d", "unknown"), node.nowNanos);

        assertThat(node.outbox).extracting(TestCluster.Message::to).containsExactly("d");
        assertThat(node.published.inbound())
                .containsKey(node.lastStatus("d").offers().getFirst().spi());
    }

    @Test
    void expeditingRetransmitsToLivePeersWithoutATick() {
        node.setLiving("b", "c", "silent", "failed");
        node.tick();
        node.setLiving("b", "c", "silent");
        node.outbox.clear();

        rotation.expedite(List.of("b", "silent", "failed"), node.nowNanos + RETRY);

        assertThat(node.outbox).extracting(TestCluster.Message::to).containsExactly("silent");
    }

    @Test
    void aPauseSuspendsSendingToEachPeerUntilItConfirms() {
        long threshold = RotationConfig.DEFAULT.pause().toNanos();
        node.nowNanos += threshold;
        assertThat(rotation.detectPause(node.nowNanos)).isFalse();
        node.nowNanos += threshold + 1;
        assertThat(rotation.detectPause(node.nowNanos)).isTrue();

        node.tick();
        assertThat(node.published.outbound()).isEmpty();
        node.agree("b", K1);
        assertThat(node.published.outbound()).containsOnlyKeys("b");
    }

    @Test
    void thePacketLimitRequestsARotationAndTwiceTheLimitStopsSending() {
        try (var seal = new EspSeal(node.outbound("b"), ENGINE)) {
            assertThat(seal.take(ScriptedNode.PACKET_LIMIT - 1)).isPositive();
            assertThat(rotation.isSteady()).isTrue();
            assertThat(seal.take(1)).isPositive();
            assertThat(rotation.isSteady()).isFalse();
            node.tick();
            assertThat(node.lastStatus("c").wantsRotation()).isTrue();

            assertThat(seal.take(ScriptedNode.PACKET_LIMIT)).isPositive();
            assertThat(seal.take(1)).isZero();
        }
    }

    @Test
    void oneReportOfARollbackSuspendsThatPeerAndRequestsARotation() {
        askForReply("b", 1_000);
        node.tick();

        assertThat(rotation.isSetBack()).isFalse();
        assertThat(node.published.outbound()).containsOnlyKeys("c");
        assertThat(node.lastStatus("c").wantsRotation()).isTrue();
    }

    @Test
    void twoReportsOfARollbackRequireANewBootId() {
        askForReply("b", 1_000);
        askForReply("c", 1_000);
        assertThat(rotation.isSetBack()).isTrue();

        rotation.restart(NEW_BOOT, node.nowNanos);

        assertThat(rotation.isSetBack()).isFalse();
        assertThat(node.published.outbound()).isEmpty();
        assertThat(node.lastStatus("b").from()).isEqualTo(NEW_BOOT);
    }

    @Test
    void onlyTheMalformedMessagesOfMembersAreCounted() {
        rotation.receive("b", new byte[] {99}, node.nowNanos);
        rotation.receive("unknown", new byte[] {99}, node.nowNanos);

        assertThat(rotation.malformed()).isOne();
    }
}
