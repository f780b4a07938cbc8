package io.dunlin.links.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.links.streams.ConnectTunnel;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * Fuzzes everything that is read before a link is open. The first byte chooses what the rest is: a client's bytes, a
 * server's or a proxy's. No input may open a link, and every failure must be an {@link IOException}.
 */
class HandshakeFuzzTest {
    private final Handshake handshake =
            new Handshake("a", "", KeyRing.of("k".repeat(16).getBytes(UTF_8)), new SecureRandom(), () -> 0);

    @FuzzTest
    void neverOpensALink(byte[] data) {
        int mode = data.length == 0 ? 0 : data[0] & 0xff;
        int split = Math.min(data.length, 1 + (mode % 3 == 0 ? mode / 32 : 0));
        byte[] alreadyRead = Arrays.copyOfRange(data, Math.min(1, split), split);
        var stream = new MemoryStream(Arrays.copyOfRange(data, split, data.length));
        assertThatIOException().isThrownBy(() -> {
            switch (mode % 3) {
                case 0 -> {
                    Preamble.read(stream, alreadyRead);
                    handshake.accept(stream, () -> true);
                }
                case 1 -> {
                    Preamble.request(stream, Preamble.Service.LINK);
                    handshake.dial(stream, 0);
                }
                default -> {
                    ConnectTunnel.open(stream, new HostPort("member.test", 443), null);
                    Preamble.request(stream, Preamble.Service.LINK);
                    handshake.dial(stream, 0);
                }
            }
        });
        assertThat(stream.written.size()).isLessThan(200);
    }
}
