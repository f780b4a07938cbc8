package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.EspOpen;
import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what an attacker can decrypt after recording all traffic and then compromising a node. */
class OldCapturesTest {
    private static final int UDP = 17;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final AeadEngine engine = AeadEngines.find(() -> 0).named("jdk");
    private final TestCluster hall = new TestCluster();

    /** All incarnations, past and present. Names and boot IDs are not secret, so the attacker knows them all. */
    private final List<Incarnation> everSeen = new ArrayList<>();

    @BeforeEach
    void start() {
        everSeen.add(hall.start("a").incarnation());
        hall.wallMillis++;
        everSeen.add(hall.start("b").incarnation());
        everSeen.add(hall.start("c").incarnation());
        hall.advance(MINUTE);
    }

    /** Returns packets captured now between all pairs of nodes. */
    private List<byte[]> capture() {
        var packets = new ArrayList<byte[]>();
        for (TestCluster.TestNode from : hall.nodes.values()) {
            for (String to : hall.nodes.keySet()) {
                from.traffic.seal(to, 7).ifPresent(packets::add);
            }
        }
        assertThat(packets).hasSize(6);
        return packets;
    }

    private void rotate() {
        long epoch = hall.node("a").epoch();
        hall.node("a").rotation.rotate();
        hall.advance(MINUTE);
        assertThat(hall.node("a").epoch()).isEqualTo(epoch + 1);
        assertThat(hall.node("a").ring().hasSingleKey()).isTrue();
    }

    /** Restarts a node with an empty disk under the same name. */
    private TestCluster.TestNode wipe(String name) {
        hall.stop(name);
        TestCluster.TestNode again = hall.start(name);
        everSeen.add(again.incarnation());
        hall.advance(MINUTE);
        assertThat(again.epoch()).isPositive();
        return again;
    }

    /**
     * Returns how many packets can be decrypted by any association derived from these keys, for any pair of
     * incarnations.
     */
    private long readable(List<byte[]> packets, Collection<RingKey> keys) {
        long opened = 0;
        for (RingKey ringKey : keys) {
            for (Incarnation from : everSeen) {
                for (Incarnation to : everSeen) {
                    try (SaKey key = ringKey.derive(from, to)) {
                        opened += packets.stream()
                                .filter(packet -> opens(packet, key))
                                .count();
                    }
                }
            }
        }
        return opened;
    }

    private boolean opens(byte[] packet, SaKey key) {
        try (var arena = Arena.ofConfined()) {
            Memory memory = Memory.copyOf(arena, packet);
            var sa = new InboundSa(new Spi(EspHeader.spi(memory, 0)), key, true, true, 4032);
            try (var open = new EspOpen(sa, engine)) {
                return open.open(memory, 0, packet.length, UDP) >= 0;
            }
        }
    }

    @Test
    void aNodeThatWasWipedAndCameBackHasNoKeyThatOpensWhatWasRecordedBeforeTheLastTurn() {
        List<byte[]> old = capture();
        rotate();
        TestCluster.TestNode wiped = wipe("c");
        assertThat(readable(old, keysOf(wiped))).isZero();
        for (byte[] packet : old) {
            assertThat(wiped.traffic.open(packet)).isEmpty();
        }
    }

    /** No node, wiped or not, keeps a retired key in memory or on disk. */
    @Test
    void noNodeKeepsARetiredKey() {
        List<byte[]> old = capture();
        byte[] retired = hall.node("a").ring().keys().getFirst().copy();
        assertThat(latin(hall.node("a").disk)).contains(latin(retired));
        rotate();
        for (TestCluster.TestNode station : hall.nodes.values()) {
            assertThat(readable(old, keysOf(station))).as(station.name).isZero();
            assertThat(latin(station.disk)).as(station.name).doesNotContain(latin(retired));
        }
    }

    @Test
    void onlyThePairKeyOpensWhatWasRecordedUnderTheKeyInUse() {
        List<byte[]> recent = capture();
        assertThat(readable(recent, hall.node("c").ring().keys())).isZero();
        assertThat(readable(recent, keysOf(hall.node("c"))))
                .as("the packets from and to c")
                .isEqualTo(4);
    }

    /** Returns a node's cluster keys and pair keys. */
    private List<RingKey> keysOf(TestCluster.TestNode node) {
        var keys = new ArrayList<>(node.ring().keys());
        for (RingKey key : node.ring().keys()) {
            for (Incarnation peer : everSeen) {
                Optional.ofNullable(node.rotation.pairKeys().keyFor(key, peer)).ifPresent(keys::add);
            }
        }
        return keys;
    }

    private static String latin(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
