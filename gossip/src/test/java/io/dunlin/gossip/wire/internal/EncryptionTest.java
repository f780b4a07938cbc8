package io.dunlin.gossip.wire.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncryptionTest {
    private static final byte[] LABEL = {1, 2, 3};

    private final KeyRing ring = KeyRing.of(Bytes.utf8("0123456789abcdef").array());

    @ParameterizedTest
    @CsvSource({"1, 0, 45", "1, 1, 45", "1, 15, 45", "1, 16, 61", "2, 0, 29", "2, 16, 45"})
    void aTextRoundTripsAtAnOffsetWithMemberlistsLength(int protocol, int length, int expected) throws Exception {
        var encryption = new Encryption(ring, Encryption.versionFor(protocol), new Random(1));
        var text = Bytes.utf8("x".repeat(length));
        var out = new byte[20 + expected];

        encryption.encrypt(null, text.array(), out, 20, LABEL);

        assertThat(encryption.encryptedLength(length))
                .isEqualTo(expected)
                .isLessThanOrEqualTo(length + encryption.overhead());
        assertThat(encryption.decrypt(out, 20, out.length, LABEL).text()).isEqualTo(text);
        assertThatThrownBy(() -> encryption.decrypt(out, 20, out.length)).hasMessageContaining("no installed key");
        assertThatThrownBy(() -> encryption.decrypt(out, 20, 19 + encryption.overhead(), LABEL))
                .hasMessageContaining("too short");
    }

    @Test
    void twoThreadsOnOneCodecRepeatNoNonceAndCorruptNothing() throws Exception {
        var codec = new PacketCodec("", ring, true, new Random(1));
        Set<Bytes> nonces = ConcurrentHashMap.newKeySet();
        Callable<Boolean> sender = () -> {
            for (int i = 0; i < 200; i++) {
                var message = new Message.User(Bytes.utf8((i + " ").repeat(100)));
                byte[] packet = codec.encode(List.of(MessageCodec.encode(message)), false);
                nonces.add(Bytes.wrap(Arrays.copyOfRange(packet, 1, 13)));
                var received = new ArrayList<Message>();
                assertThat(codec.decode(packet, (each, _) -> received.add(each)))
                        .isNull();
                assertThat(received).containsExactly(message);
            }
            return true;
        };
        try (var threads = Executors.newFixedThreadPool(2)) {
            for (Future<Boolean> each : threads.invokeAll(List.of(sender, sender))) {
                assertThat(each.get()).isTrue();
            }
        }
        assertThat(nonces).hasSize(400);
    }
}
