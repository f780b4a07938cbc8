package io.dunlin.node.edge.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.node.PortOptions.Proxy;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that arbitrary bytes from a load balancer are parsed or rejected, and that the result does not depend on how
 * they are split. The first input byte is the chunk length.
 */
class ProxyHeaderFuzzTest {
    private static final byte[] SIGNATURE = {13, 10, 13, 10, 0, 13, 10, 'Q', 'U', 'I', 'T', 10};

    /** A parsed header and the number of bytes that it consumed. */
    private record Header(int bytes, Optional<ClientAddresses> caller) {}

    @FuzzTest
    void anyBytesAreAHeaderOrNot(byte[] data) throws ProtocolException {
        check(data);
    }

    @Test
    void thousandsOfRandomHeadersAreReadOrRefused() throws ProtocolException {
        var random = new Random(41);
        int headers = 0;
        for (int i = 0; i < 10_000; i++) {
            var data = new byte[17 + random.nextInt(300)];
            random.nextBytes(data);
            var header = ByteBuffer.wrap(data, 1, 16).put(SIGNATURE);
            header.put((byte) (0x20 | random.nextInt(3)))
                    .put((byte) (random.nextInt(4) << 4 | random.nextInt(3)))
                    .put((byte) 0);
            headers += check(data) ? 1 : 0;
        }
        assertThat(headers).isBetween(1000, 9000);
    }

    private static boolean check(byte[] data) throws ProtocolException {
        Header whole = data.length == 0 ? null : read(data, data.length);
        if (whole == null) {
            return false;
        }
        assertThat(read(data, 1 + (data[0] & 0xff))).isEqualTo(whole);
        if (whole.caller().isPresent()) {
            var again = new ProxyHeader();
            assertThat(again.consume(ByteBuffer.wrap(
                            ProxyHeader.of(Proxy.V2, whole.caller().get()))))
                    .isTrue();
            assertThat(again.caller()).isEqualTo(whole.caller());
        }
        return true;
    }

    /** Parses the data in chunks of the given length. Returns null if there is no valid header. */
    private static @Nullable Header read(byte[] data, int length) {
        var header = new ProxyHeader();
        try {
            for (int at = 1; at < data.length; at += length) {
                var piece = ByteBuffer.wrap(data, at, Math.min(length, data.length - at));
                if (header.consume(piece)) {
                    return new Header(piece.position(), header.caller());
                }
            }
            return null;
        } catch (ProtocolException e) {
            return null;
        }
    }
}
