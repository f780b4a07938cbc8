package io.dunlin.ipsec;

import static io.dunlin.vxlan.wire.IpProtocol.UDP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipsec.aead.Aead;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.ipsec.internal.KeyDerivation;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.ipsec.rotation.internal.KeyId;
import io.dunlin.ipsec.rotation.internal.RingKey;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ReadOnlyBufferException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A caller's mistake either works or throws, and never weakens the encryption. */
class EspMisuseTest {
    private static final Spi SPI = new Spi(0x1000);
    private static final AeadEngine BEST = AeadEngines.loadBest();
    static final List<AeadEngine> ENGINES = AeadEngines.find(() -> 0).tested().stream()
            .map(AeadEngines.Tested::engine)
            .toList();

    private final byte[] keyBytes = HexFormat.of().parseHex("0123456789".repeat(4));
    private final SaKey key = new SaKey(keyBytes);
    private final OutboundSa outbound = new OutboundSa(SPI, key, true, 100_000);
    private final InboundSa inbound = new InboundSa(SPI, key, true, true, 32_704);
    private final EspSeal sender = new EspSeal(outbound, BEST);
    private final Memory packet = Memory.allocate(EspSeal.sealedLength(8));

    private void seal(EspSeal seal, long sequence) {
        seal.seal(packet, EspHeader.LENGTH, 8, 0, sequence, UDP);
    }

    private boolean isAccepted(EspSeal seal, long sequence) {
        try {
            seal(seal, sequence);
            assertThat(EspHeader.iv(packet, 0)).isEqualTo(sequence);
            return true;
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageStartingWith("invalid sequence number " + sequence);
            return false;
        }
    }

    @Test
    void aWrongLayoutThrowsAndKeepsItsSequenceNumber() {
        long sequence = sender.take(1);
        for (int length : new int[] {-1, -20, 11, Integer.MAX_VALUE}) {
            assertThatThrownBy(() -> sender.seal(packet, EspHeader.LENGTH, length, 0, sequence, UDP))
                    .isInstanceOf(IndexOutOfBoundsException.class)
                    .hasMessageContaining("do not fit into " + packet.size() + " bytes");
        }
        assertThatThrownBy(() -> sender.seal(packet, 0, 5, 0, sequence, UDP))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("overlaps its payload");
        assertThat(isAccepted(sender, sequence)).isTrue();
    }

    @Test
    void aRunUsesNumbersThatNothingElseCanUse() {
        int stride = EspSeal.sealedLength(8);
        Memory run = Memory.allocate(2 * stride);
        int[] offsets = {EspHeader.LENGTH, stride + EspHeader.LENGTH};
        long reserved = sender.take(1);

        assertThat(sender.sealAll(run, offsets, new int[] {8, 8}, 2, UDP)).isTrue();
        assertThat(List.of(EspHeader.iv(run, 0), EspHeader.iv(run, stride))).containsExactly(2L, 3L);
        try (var receiver = new EspOpen(inbound, BEST)) {
            assertThat(receiver.open(run, stride, stride, UDP)).isEqualTo(8);
        }
        assertThatThrownBy(() -> sender.sealAll(run, offsets, new int[] {8, 12}, 2, UDP))
                .isInstanceOf(IndexOutOfBoundsException.class);

        assertThat(isAccepted(sender, 2)).isFalse();
        assertThat(isAccepted(sender, 4)).isFalse();
        assertThat(isAccepted(sender, reserved)).isTrue();
        assertThat(sender.take(1)).isEqualTo(6);
    }

    @Test
    void aWipedArrayIsNotAKey() {
        var boot = new byte[KeyDerivation.BOOT_ID_LENGTH];
        assertThatThrownBy(() -> new SaKey(keyBytes)).hasMessageContaining("zeros");
        keyBytes[16] = 1;
        assertThatThrownBy(() -> new SaKey(keyBytes)).as("with a new salt").hasMessageContaining("zeros");
        assertThatThrownBy(() -> new RingKey(new KeyId(1, 1), new byte[16])).hasMessageContaining("zeros");
        assertThatThrownBy(() -> KeyDerivation.derive(new byte[16], 1, "gossip"))
                .hasMessageContaining("zeros");
        assertThatThrownBy(() -> KeyDerivation.derive(new byte[32], 1, "a", "b", boot, boot))
                .hasMessageContaining("zeros");
    }

    @Test
    void aKeySendsAgainOnlyWithOtherNonces() {
        assertThatThrownBy(() -> new OutboundSa(new Spi(0x2000), key, true, 10))
                .hasMessageContaining("repeat the nonces");
        assertThat(sender.take(50)).isEqualTo(1);
        assertThatThrownBy(() -> new OutboundSa(SPI, key, true, 50, 10, 0)).hasMessageContaining("repeat the nonces");
        assertThatThrownBy(() -> new OutboundSa(SPI, key, true, 1, 10, 2)).hasMessageContaining("repeat the nonces");

        assertThat(new OutboundSa(SPI, key, true, 51, 10, 0).reserve(1)).isEqualTo(51);
        assertThatThrownBy(() -> new OutboundSa(SPI, key, true, 51, 10, 0)).hasMessageContaining("repeat the nonces");
        long mask = 0x1234_5678_9abc_def0L;
        assertThat(new OutboundSa(SPI, key, true, 1, 10, mask).reserve(1)).isEqualTo(1);
        assertThatThrownBy(() -> new OutboundSa(SPI, key, true, 1, 10, mask)).hasMessageContaining("repeat the nonces");
    }

    @Test
    void anExhaustedAssociationEncryptsNothing() {
        assertThat(sender.take(100_000)).isEqualTo(1);
        assertThatThrownBy(() -> seal(sender, sender.take(2))).hasMessageContaining("exhausted");
        assertThat(packet.toArray()).containsOnly(0);
    }

    @Test
    void theCounterCannotBeSetBack() {
        seal(sender, sender.take(1));
        assertThatThrownBy(() -> sender.take(-1)).hasMessageContaining("cannot take -1");
        assertThat(isAccepted(sender, sender.take(0))).isFalse();
        assertThat(sender.take(1)).isEqualTo(2);
    }

    @Test
    void eachReservedNumberEncryptsOnceInAnyOrderAndWithAnyCipher() {
        var random = new Random(1);
        var ciphers = new ArrayList<>(List.of(sender, new EspSeal(outbound, BEST)));
        var unused = new HashSet<Long>();
        for (int step = 0; step < 3000; step++) {
            int index = random.nextInt(2);
            int action = random.nextInt(20);
            if (action == 0) {
                ciphers.set(index, new EspSeal(outbound, BEST)).close();
            } else if (action < 5) {
                long first = ciphers.get(index).take(action);
                LongStream.range(first, first + action).forEach(unused::add);
            } else {
                long sequence = outbound.used() + 2 - random.nextInt(12);
                assertThat(isAccepted(ciphers.get(index), sequence))
                        .as("step %d", step)
                        .isEqualTo(unused.remove(sequence));
            }
        }
    }

    @Test
    void manyNumbersCanBeReservedInAdvanceButOnlyTheLatestGapsAreRemembered() {
        int count = 2 * UnusedNumbers.MAX_RANGES + 2;
        for (long sequence = 1; sequence <= count; sequence++) {
            assertThat(sender.take(1)).isEqualTo(sequence);
        }
        for (long sequence = 2; sequence <= count; sequence += 2) {
            seal(sender, sequence);
        }
        assertThat(isAccepted(sender, 1)).isFalse();
        assertThat(isAccepted(sender, 3)).isTrue();
    }

    @Test
    void anErrorCodeDoesNotMoveTheReplayWindow() {
        try (var receiver = new EspOpen(inbound, BEST)) {
            long[] results = {EspOpen.NOT_AUTHENTIC, 1};
            receiver.accept(results, 2);
            assertThat(results).containsExactly(0, 1);
        }
    }

    @ParameterizedTest
    @FieldSource("ENGINES")
    void twoThreadsCanShareTheCiphers(AeadEngine engine) throws Exception {
        try (var seal = new EspSeal(outbound, engine);
                var open = new EspOpen(inbound, engine);
                var threads = Executors.newFixedThreadPool(2)) {
            Callable<Long> roundTrips = () -> {
                var own = Memory.allocate(packet.size());
                long delivered = 0;
                for (int i = 0; i < 2000; i++) {
                    seal.seal(own, EspHeader.LENGTH, 8, 0, seal.take(1), UDP);
                    delivered += open.open(own, 0, own.size(), UDP) == 8 ? 1 : 0;
                }
                return delivered;
            };
            for (Future<Long> result : threads.invokeAll(List.of(roundTrips, roundTrips))) {
                assertThat(result.get()).isEqualTo(2000);
            }
        }
    }

    @ParameterizedTest
    @FieldSource("ENGINES")
    void closedCiphersAndKeysCannotBeUsed(AeadEngine engine) {
        var seal = new EspSeal(outbound, engine);
        var open = new EspOpen(inbound, engine);
        seal(seal, seal.take(1));
        for (int i = 0; i < 2; i++) {
            seal.close();
            open.close();
            key.close();
        }
        assertThatThrownBy(() -> open.open(packet, 0, packet.size(), UDP)).hasMessage("the cipher has been closed");
        assertThatThrownBy(() -> seal(seal, seal.take(1))).hasMessage("the cipher has been closed");
        assertThatThrownBy(() -> new EspSeal(outbound, engine)).hasMessage("the key has been closed");
    }

    @ParameterizedTest
    @FieldSource("ENGINES")
    void unusableMemoryNeverReachesNativeCode(AeadEngine engine) {
        var parameters = Memory.allocate(Aead.AAD);
        Memory freed;
        try (var arena = Arena.ofConfined()) {
            freed = Memory.of(arena.allocate(32));
        }
        assertThatIllegalStateException().isThrownBy(() -> engine.withKey(freed.segment()));
        try (Aead aead = key.cipher(engine)) {
            assertThatIllegalStateException().isThrownBy(() -> aead.open(freed, 0, 8, parameters, 0));
            assertThatThrownBy(() -> aead.seal(Memory.of(packet.segment().asReadOnly()), 0, 8, 0, parameters, 0))
                    .isInstanceOfAny(IllegalArgumentException.class, ReadOnlyBufferException.class);
        }
        if (engine.name().matches("(ipsec-mb|OpenSSL).*")) {
            assertThatThrownBy(() -> engine.withKey(MemorySegment.ofArray(new byte[16])))
                    .hasMessageContaining("off-heap");
        }
    }

    @Test
    @SuppressWarnings("NullAway")
    void nullIsRefusedBeforeAWorkerSeesIt() {
        assertThatThrownBy(() -> new OutboundSa(null, key, true, 1)).hasMessage("spi");
        assertThatThrownBy(() -> new OutboundSa(SPI, null, true, 1)).hasMessage("key");
        assertThatThrownBy(() -> new InboundSa(null, key, true, true, 64)).hasMessage("spi");
        assertThatThrownBy(() -> new InboundSa(SPI, null, true, true, 64)).hasMessage("key");
        assertThatThrownBy(() -> new SecurityAssociations.Outbound(null, 0, outbound))
                .hasMessage("vtep");
    }
}
