package io.dunlin.ipsec.rotation.internal;

import static io.dunlin.ipsec.rotation.internal.TestKeys.GRACE;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K1;
import static io.dunlin.ipsec.rotation.internal.TestKeys.NEW_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.OWN_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.PEER_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.RETRY;
import static io.dunlin.ipsec.rotation.internal.TestKeys.isWiped;
import static io.dunlin.ipsec.rotation.internal.TestKeys.offersOf;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringKey;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.rotation.internal.RotationMessage.Fetch;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Follows the pair key of two nodes of a swarm, from their key exchange to being wiped. */
class PairKeyLifecycleTest {
    private final TestAuthority authority = new TestAuthority();
    private final ScriptedNode a = new ScriptedNode("a", OWN_BOOT, ringOf(K1), authority.of("a"));
    private final ScriptedNode b = new ScriptedNode("b", PEER_BOOT, KeyRing.EMPTY, authority.of("b"));

    @BeforeEach
    void admitBoth() {
        authority.admit("a");
        authority.admit("b");
        a.setLiving("b");
        b.setLiving("a");
    }

    /** Ticks the node that has the key, and delivers messages until both nodes fall silent. */
    private void converse() {
        a.tick();
        for (int round = 0; round < 20; round++) {
            deliver(a, b);
            deliver(b, a);
        }
        assertThat(a.outbox).isEmpty();
    }

    private static void deliver(ScriptedNode from, ScriptedNode to) {
        from.outbox.forEach(message -> to.rotation.receive(message.from(), message.bytes(), to.nowNanos));
        from.outbox.clear();
        to.settle();
    }

    private RingKey agreeOnPairKey() {
        converse();
        assertThat(a.rotation.protection()).containsEntry("b", KeyProtection.SIGNED);
        assertThat(b.rotation.protection()).containsEntry("a", KeyProtection.SIGNED);
        return requireNonNull(a.rotation.pairKeys().keyFor(ringKey(K1), new Incarnation("b", PEER_BOOT)));
    }

    @Test
    void closingWipesThePairKey() {
        RingKey pairKey = agreeOnPairKey();
        a.rotation.close();

        assertThat(isWiped(pairKey)).isTrue();
    }

    @Test
    void aNewBootIdWipesThePairKey() {
        RingKey pairKey = agreeOnPairKey();
        a.rotation.restart(NEW_BOOT, a.nowNanos);

        assertThat(isWiped(pairKey)).isTrue();
    }

    @Test
    void thePairKeyIsWipedWithItsClusterKey() {
        RingKey pairKey = agreeOnPairKey();
        a.setLiving();
        a.rotation.rotate();

        a.run(2 * GRACE - RETRY);
        assertThat(isWiped(pairKey)).isFalse();
        a.run(RETRY);
        assertThat(isWiped(pairKey)).isTrue();
    }

    @Test
    void aPeerLosesItsAssociationsWhenAnotherNodeTakesItsName() {
        converse();
        assertThat(a.rotation.isSteady()).isTrue();

        authority.set("b", PeerIdentity.of("another node"));
        assertThat(a.rotation.isSteady()).isFalse();
        a.tick();

        assertThat(a.published).isEqualTo(AssociationTable.EMPTY);
        assertThat(a.rotation.unauthenticated()).containsExactly("b");
    }

    @Test
    void anUnknownPeerIsReportedAndGetsNoKey() {
        authority.set("b", PeerIdentity.UNKNOWN);
        converse();

        assertThat(a.rotation.unauthenticated()).containsExactly("b");
        assertThat(b.keys()).isEmpty();
    }

    @Test
    void aBootIdWithoutTheMarkerDoesNotSkipTheKeyExchange() {
        var node = new ScriptedNode("a", OWN_BOOT, ringOf(K1), PeerAuthenticator.NONE);
        node.setLiving("b");
        node.tick();

        for (long number = 1; number <= 3; number++) {
            long seen = node.lastStatus("b").number();
            node.receive("b", new Status(new BootId(2, 2), OWN_BOOT, number, seen, true, false, K1, K1, offersOf(K1)));
            node.settle();
            node.run(RETRY);
        }

        assertThat(node.published).isEqualTo(AssociationTable.EMPTY);
        assertThat(node.sent("b", Status.class))
                .allMatch(status -> status.offers().isEmpty());
    }

    @Test
    void aListedPeerThatSendsPlainMessagesGetsNeitherAnAssociationNorTheClusterKey() {
        a.receive("b", new Status(PEER_BOOT, OWN_BOOT, 1, 0, true, false, K1, K1, offersOf(K1)));
        a.receive("b", new Fetch());
        a.settle();

        assertThat(a.outbox).isEmpty();
        assertThat(a.published).isEqualTo(AssociationTable.EMPTY);
        assertThat(a.rotation.unauthenticated()).containsExactly("b");
    }
}
