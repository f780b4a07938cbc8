package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Feeds arbitrary and damaged key exchange messages to the parsers and to running nodes. */
class KeyExchangeFuzzTest {
    @FuzzTest
    void readsAnyBytes(byte[] data) {
        readAsMessage(data);
        readAsFragments(data);
    }

    /** Bytes must be rejected with the documented exception, or re-encode to themselves. */
    private static void readAsMessage(byte[] data) {
        for (byte[] bytes : List.of(data, Arrays.copyOf(data, 1300))) {
            try {
                assertThat(ExchangeMessage.decode(bytes).encode()).isEqualTo(bytes);
            } catch (MalformedMessageException e) {
                // the documented result
            }
        }
    }

    /** The input is a sequence of fragments, each preceded by its length. */
    private static void readAsFragments(byte[] data) {
        var inbox = new ExchangeInbox();
        for (int at = 0; at < data.length; at += 1 + (data[at] & 0xff)) {
            try {
                inbox.add(Arrays.copyOfRange(data, at + 1, at + 1 + (data[at] & 0xff)));
            } catch (MalformedMessageException e) {
                // the documented result
            }
        }
    }

    /** A relay sends damaged copies of each message first. Only the genuine one may count. */
    @Test
    void damagedMessagesNeitherCrashASwarmsNodesNorSpoilTheirExchange() {
        long seed = 51;
        var random = new SplittableRandom(seed);
        var authority = new TestAuthority();
        var cluster = new TestCluster();
        cluster.authenticators = authority::of;
        cluster.tap = message -> {
            for (int i = 0; i < 100; i++) {
                cluster.inject(message.from(), message.to(), damage(message.bytes(), random));
            }
            return true;
        };
        for (String name : List.of("a", "b")) {
            authority.admit(name);
            cluster.start(name);
        }
        for (int epoch = 1; epoch <= 3; epoch++) {
            cluster.advance(Duration.ofMinutes(1));
            assertThat(cluster.node("a").epoch()).as("seed %d", seed).isEqualTo(epoch);
            assertThat(cluster.packet("a", "b")).as("seed %d", seed).isPresent();
            assertThat(cluster.packet("b", "a")).as("seed %d", seed).isPresent();
            cluster.node("a").rotation.rotate();
        }
        assertThat(cluster.node("b").rotation.malformed()).isPositive();
        List.of("a", "b").forEach(cluster::stop);
    }

    private static byte[] damage(byte[] message, SplittableRandom random) {
        if (random.nextInt(4) == 0) {
            return Arrays.copyOf(message, random.nextInt(1, 2 * message.length));
        }
        byte[] copy = message.clone();
        copy[random.nextInt(random.nextBoolean() ? Math.min(49, copy.length) : copy.length)] ^=
                (byte) random.nextInt(1, 256);
        return copy;
    }
}
