package io.dunlin.ipsec.rotation.internal;

import static io.dunlin.ipsec.rotation.internal.KeyProtection.PAIRWISE;
import static io.dunlin.ipsec.rotation.internal.KeyProtection.SIGNED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipsec.exchange.Fragments;
import io.dunlin.ipsec.exchange.HybridKem;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what the key exchange between nodes a and b protects against a third member, the relay. */
@Tag("slow")
class KeyExchangeTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration SECONDS = Duration.ofSeconds(3);

    private final TestCluster cluster = new TestCluster();
    private final TestAuthority authority = new TestAuthority();
    private final Eavesdropper eavesdropper = new Eavesdropper();

    @BeforeEach
    void admitAll() {
        List.of("a", "b", "relay").forEach(name -> authority.admit(name));
        cluster.authenticators = authority::of;
        cluster.tap = eavesdropper::read;
    }

    @AfterEach
    void close() {
        assertThat(cluster.oracle.repetitions()).isZero();
        List.copyOf(cluster.nodes.keySet()).forEach(cluster::stop);
        eavesdropper.close();
    }

    private void start() {
        cluster.start("relay");
        cluster.wallMillis++;
        cluster.start("a");
        cluster.start("b");
        cluster.advance(MINUTE);
    }

    private void rotate() {
        long epoch = cluster.node("relay").epoch();
        cluster.node("relay").rotation.rotate();
        cluster.advance(MINUTE);
        assertThat(cluster.node("a").epoch()).isEqualTo(epoch + 1);
        assertThat(cluster.node("a").ring().hasSingleKey()).isTrue();
    }

    private Map<String, KeyProtection> protectionAt(String node) {
        return cluster.node(node).rotation.protection();
    }

    private PairKeys pairKeysAt(String node) {
        return cluster.node(node).rotation.pairKeys();
    }

    private RingKey pairKey(String node, String peer) {
        RingKey key = cluster.node(node).ring().keys().getLast();
        return Objects.requireNonNull(
                pairKeysAt(node).keyFor(key, cluster.node(peer).incarnation()));
    }

    /** Returns a packet in each direction between a and b, after checking that the receiver accepts it. */
    private List<byte[]> capture() {
        byte[] there = cluster.node("a").traffic.seal("b", 1).orElseThrow();
        byte[] back = cluster.node("b").traffic.seal("a", 2).orElseThrow();
        assertThat(cluster.node("b").traffic.open(there)).contains(1L);
        assertThat(cluster.node("a").traffic.open(back)).contains(2L);
        return List.of(there, back);
    }

    private void removeCertificates() {
        cluster.authenticators = _ -> PeerAuthenticator.NONE;
    }

    /** The next test is the positive control: with the pair's own key, the same procedure decrypts. */
    @ParameterizedTest
    @EnumSource
    void allMessagesAndTheRelaysOwnKeysDecryptNothing(KeyProtection protection) {
        if (protection == PAIRWISE) {
            removeCertificates();
        }
        start();
        var packets = new ArrayList<byte[]>();
        for (int i = 0; i < 3; i++) {
            assertThat(protectionAt("a")).containsEntry("b", protection);
            packets.addAll(capture());
            cluster.node("relay").ring().keys().forEach(eavesdropper::steal);
            eavesdropper.steal(pairKey("relay", "a"));
            eavesdropper.steal(pairKey("relay", "b"));
            rotate();
        }
        assertThat(eavesdropper.readable(packets)).isZero();
    }

    @Test
    void eachRotationHasAFreshExchangeAndWipesThePreviousPairKey() {
        start();
        RingKey first = pairKey("a", "b");
        RingKey firstAtB = pairKey("b", "a");
        eavesdropper.steal(first);
        List<byte[]> before = capture();
        rotate();

        assertThat(eavesdropper.readable(before)).isEqualTo(2);
        assertThat(eavesdropper.readable(capture())).isZero();
        assertThatThrownBy(first::copy).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(firstAtB::copy).isInstanceOf(IllegalStateException.class);
        assertThat(eavesdropper.exchanges)
                .as("two messages for each of three pairs and two keys")
                .extracting(message -> HexFormat.of().formatHex(message.share()))
                .hasSize(12)
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"a, b, false", "b, a, false", "a, b, true", "b, a, true"})
    void aMemberOfASwarmCanNeitherInsertItselfNorClaimThatAPeerIsOld(String claimed, String victim, boolean asOld) {
        start();
        try (var impostor =
                new Impostor(cluster, claimed, victim, asOld ? PeerAuthenticator.NONE : authority.of("relay"))) {
            cluster.restart(victim);
            cluster.advance(MINUTE);
            assertThat(impostor.hasClusterKey()).isFalse();
            assertThat(impostor.reads()).isFalse();
            assertThat(impostor.forges()).isFalse();
            assertThat(protectionAt(victim)).containsOnlyKeys("relay");
            assertThat(cluster.node(victim).rotation.unauthenticated()).containsExactly(claimed);
        }
        cluster.advance(MINUTE);
        capture();
        assertThat(cluster.node(victim).rotation.unauthenticated()).isEmpty();
    }

    /** Documents the limit without certificates, and shows that the impostor of the previous test can succeed. */
    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void anImpostorSucceedsWithoutCertificates(String claimed, String victim) {
        removeCertificates();
        start();
        try (var impostor = new Impostor(cluster, claimed, victim, PeerAuthenticator.NONE)) {
            cluster.restart(victim);
            cluster.advance(MINUTE);
            assertThat(impostor.hasClusterKey()).isTrue();
            assertThat(impostor.reads()).isTrue();
            assertThat(impostor.forges()).isTrue();
        }
    }

    @Test
    void aNodeLosesItsAssociationsWhenAnotherTakesItsName() {
        start();
        authority.set("b", PeerIdentity.of("the successor"));
        cluster.advance(SECONDS);
        assertThat(cluster.packet("a", "b")).isEmpty();
        assertThat(cluster.packet("b", "a")).isEmpty();
    }

    @Test
    void replayedMessagesOfEarlierKeysAndRunsChangeNothing() {
        var recorded = new ArrayList<TestCluster.Message>();
        cluster.tap = recorded::add;
        start();
        rotate();
        for (String node : List.of("a", "b")) {
            cluster.restart(node);
            cluster.advance(MINUTE);
        }
        List<byte[]> packets = capture();
        AssociationTable atA = cluster.node("a").rotation.table();
        AssociationTable atB = cluster.node("b").rotation.table();

        for (TestCluster.Message message : List.copyOf(recorded)) {
            cluster.inject(message.from(), message.to(), message.bytes());
            cluster.deliver();
        }
        cluster.advance(SECONDS);

        assertThat(cluster.node("a").rotation.table()).isSameAs(atA);
        assertThat(cluster.node("b").rotation.table()).isSameAs(atB);
        assertThat(cluster.node("b").traffic.open(packets.getFirst())).isEmpty();
        assertThat(cluster.node("b").rotation.unauthenticated()).isEmpty();
        rotate();
        capture();
    }

    @Test
    void aRelayThatDropsTheExchangeGetsNoFallbackToTheClusterKey() {
        removeCertificates();
        cluster.tap = message -> !Fragments.isFragment(message.bytes());
        start();
        assertThat(cluster.node("a").ring().isEmpty()).isFalse();
        assertThat(cluster.node("a").rotation.table()).isEqualTo(AssociationTable.EMPTY);

        cluster.tap = _ -> true;
        cluster.advance(SECONDS);
        assertThat(protectionAt("a")).containsEntry("b", PAIRWISE);
    }

    @Test
    void aPeerThatWasRejectedIsNotReportedAfterItRestartsWithAValidIdentity() {
        authority.set("a", PeerIdentity.of("the predecessor"));
        start();
        assertThat(cluster.node("b").rotation.unauthenticated()).containsExactly("a");

        authority.admit("a");
        cluster.restart("a");
        cluster.advance(SECONDS);
        assertThat(protectionAt("b")).containsEntry("a", SIGNED);
        assertThat(cluster.node("b").rotation.unauthenticated()).isEmpty();
    }

    @Test
    void theKeyRotatesBeforeDepartedPeersUseUpItsExchanges() {
        start();
        KeyId key = cluster.node("a").ring().keys().getLast().id();
        var boot = new BootId(1, 1);
        var message = new ExchangeMessage(false, boot, boot, key, 0, new byte[0], new byte[0]);
        HybridKem.Initiator initiator = new HybridKem(new SecureRandom()).initiate();
        for (int i = 0; i < PairKeys.MAX_PER_KEY / 2; i++) {
            Exchange exchange = Exchange.ofRequest(message, new byte[0], initiator);
            pairKeysAt("a").add(key, new Incarnation("departed-" + i, boot), exchange);
        }
        cluster.advance(MINUTE.multipliedBy(3));
        assertThat(cluster.node("a").epoch()).isEqualTo(key.epoch() + 1);
        capture();
    }

    @Test
    void aNodeThatIsNotInTheRosterGetsNoKeyUntilItIs() {
        authority.set("a", PeerIdentity.UNKNOWN);
        start();
        assertThat(cluster.node("a").ring().isEmpty()).isTrue();

        authority.admit("a");
        cluster.advance(SECONDS);

        capture();
    }

    @Test
    void aJoiningNodeHasItsKeysAfterOneTickOfItsOwn() {
        start();
        cluster.stop("b");
        cluster.start("b").rotation.tick(cluster.nowNanos(), cluster.wallMillis);
        cluster.deliver();
        capture();
    }

    @Test
    void aNodeRestoredFromBeforeItsExchangeRecovers() {
        start();
        int moment = cluster.node("a").moment();
        rotate();
        cluster.restoreSnapshot("a", moment);
        cluster.advance(MINUTE);
        Rotation restored = cluster.node("a").rotation;
        assertThat(restored.isSetBack()).isTrue();
        restored.restart(new BootId(1, 2), cluster.nowNanos());
        cluster.advance(MINUTE);
        capture();
        assertThat(protectionAt("b")).containsEntry("a", SIGNED);
    }

    /** Only the nodes of a swarm sign their statuses, and their names are short. */
    @ParameterizedTest
    @CsvSource({"255, false", "100, true"})
    void messagesFitInAGossipPacketWithTheLongestNames(int nameLength, boolean isSwarm) {
        if (!isSwarm) {
            removeCertificates();
        }
        List<String> names = List.of("x".repeat(nameLength), "y".repeat(nameLength));
        var lengths = new ArrayList<Integer>();
        cluster.tap = message -> lengths.add(message.bytes().length + 2 * nameLength);
        for (String name : names) {
            authority.admit(name);
            cluster.start(name);
        }
        cluster.advance(MINUTE);
        assertThat(cluster.packet(names.getFirst(), names.getLast())).isPresent();
        assertThat(Collections.max(lengths)).isBetween(Fragments.MAX_LENGTH - Channels.OVERHEAD, Fragments.MAX_LENGTH);
    }

    @Test
    void theTranscriptCoversBothNamesBothBootIdsTheKeyAndBothShares() {
        var one = new BootId(1, 1);
        var two = new BootId(2, 2);
        var key = new KeyId(1, 1);
        byte[] none = {};
        byte[] share = {1};
        var message = new ExchangeMessage(true, one, one, key, 0, share, none);
        assertThat(List.of(
                        message.transcript("a", "bc", none),
                        message.transcript("ab", "c", none),
                        message.transcript("x", "bc", none),
                        message.transcript("a", "xx", none),
                        message.transcript("a", "bc", share),
                        new ExchangeMessage(false, one, one, key, 0, share, none).transcript("a", "bc", none),
                        new ExchangeMessage(true, two, one, key, 0, share, none).transcript("a", "bc", none),
                        new ExchangeMessage(true, one, two, key, 0, share, none).transcript("a", "bc", none),
                        new ExchangeMessage(true, one, one, new KeyId(1, 2), 0, share, none)
                                .transcript("a", "bc", none),
                        new ExchangeMessage(true, one, one, key, 16, share, none).transcript("a", "bc", none),
                        new ExchangeMessage(true, one, one, key, 0, new byte[] {2}, none).transcript("a", "bc", none)))
                .extracting(HexFormat.of()::formatHex)
                .doesNotHaveDuplicates();
    }

    /** The expected key comes from Python's hmac module. */
    @Test
    void thePairKeyIsTheHkdfOfTheSecretAndTheClusterKey() {
        var hex = HexFormat.of();
        byte[] secret = hex.parseHex("02".repeat(64));
        try (var key = new RingKey(new KeyId(1, 1), hex.parseHex("01".repeat(16)));
                RingKey pair = key.mix(secret, hex.parseHex("03".repeat(32)))) {
            assertThat(hex.formatHex(pair.copy())).isEqualTo("462235ffd3d956d39c3c012959f0b6ea");
            assertThat(secret).containsOnly(0);
        }
    }

    @Test
    void theWarmUpRunsAWholeAgreement() {
        assertThat(RotationWarmUp.run(new SecureRandom())).isTrue();
    }
}
