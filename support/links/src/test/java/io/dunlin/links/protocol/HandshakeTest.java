package io.dunlin.links.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.links.streams.ByteStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Records a real handshake, and plays it back in other roles and with changes. */
class HandshakeTest {
    private static final int NONCE = 32;

    private final KeyRing keys = KeyRing.of("k".repeat(16).getBytes(UTF_8));
    private final Handshake member = new Handshake("secret-name", "label", keys, new SecureRandom(), () -> 0);
    private byte[] fromClient;
    private byte[] fromServer;
    private Handshake.Session client;
    private Handshake.Session server;

    /** Returns a handshake whose random values are those of the recording. */
    private Handshake predictable(int filler) {
        var random = new SecureRandom() {
            private static final long serialVersionUID = 1;

            @Override
            public void nextBytes(byte[] bytes) {
                Arrays.fill(bytes, (byte) filler);
            }
        };
        return new Handshake("secret-name", "label", keys, random, () -> 0);
    }

    private record RecordingStream(Pipe in, Pipe out, ByteArrayOutputStream sent) implements ByteStream {
        @Override
        public int read(ByteBuffer target) throws IOException {
            return in.source().read(target);
        }

        @Override
        public boolean write(ByteBuffer source) throws IOException {
            byte[] bytes = new byte[source.remaining()];
            source.get(bytes);
            sent.writeBytes(bytes);
            return out.sink().write(ByteBuffer.wrap(bytes)) == bytes.length;
        }
    }

    @BeforeEach
    void record() throws Exception {
        Pipe up = Pipe.open();
        Pipe down = Pipe.open();
        try (var _ = up.source();
                var _ = up.sink();
                var _ = down.source();
                var _ = down.sink()) {
            var clientStream = new RecordingStream(down, up, new ByteArrayOutputStream());
            var serverStream = new RecordingStream(up, down, new ByteArrayOutputStream());
            var accepting = new FutureTask<>(() -> predictable(1).accept(serverStream, () -> true));
            Thread.ofPlatform().daemon().start(accepting);
            client = predictable(2).dial(clientStream, 2);
            predictable(2).confirm(clientStream, client);
            server = accepting.get();
            fromClient = clientStream.sent().toByteArray();
            fromServer = serverStream.sent().toByteArray();
        }
    }

    @Test
    void bothEndsLearnTheNameWhichIsNotVisibleOnTheWire() {
        assertThat(client.peer()).isEqualTo(server.peer()).isEqualTo("secret-name");
        assertThat(server.kind()).isEqualTo(2);
        assertThat(new String(fromClient, ISO_8859_1) + new String(fromServer, ISO_8859_1))
                .doesNotContain("secret-name");
    }

    @Test
    void aReplayFailsAgainstFreshRandomValues() throws IOException {
        predictable(1).accept(new MemoryStream(fromClient), () -> true);
        predictable(2).dial(new MemoryStream(fromServer), 0);

        var replay = new MemoryStream(fromClient);
        assertThatIOException()
                .isThrownBy(() -> member.accept(replay, () -> true))
                .withMessageContaining("gossip key");
        assertThat(replay.written.size()).as("only a nonce and a status").isEqualTo(NONCE + 1);
        assertThatIOException()
                .isThrownBy(() -> member.dial(new MemoryStream(fromServer), 0))
                .withMessageContaining("not authentic");
    }

    @Test
    void nothingThatAnEndSendsIsValidWhenReflectedToIt() throws IOException {
        int helloLength = 2 + 1 + "secret-name".length() + SessionCipher.TAG_LENGTH;
        byte[] reflected = fromClient.clone();
        System.arraycopy(
                fromServer, fromServer.length - helloLength, reflected, reflected.length - helloLength, helloLength);
        assertThatIOException()
                .isThrownBy(() -> predictable(1).accept(new MemoryStream(reflected), () -> true))
                .withMessageContaining("not authentic");

        byte[] frame = client.sending().encrypt(new byte[1]);
        assertThatIOException().isThrownBy(() -> client.receiving().decrypt(frame));
        assertThat(server.receiving().decrypt(frame)).hasSize(1);

        byte[] proofs = client.proofs().refresh().orElseThrow();
        client.proofs().received(proofs);
        server.proofs().received(proofs);
        assertThat(client.proofs().hasCommonKey()).isFalse();
        assertThat(server.proofs().hasCommonKey()).isTrue();
    }

    @Test
    void everyChangedByteAndEveryTruncationFails() {
        for (int i = 0; i < fromClient.length; i++) {
            for (byte[] bytes : damaged(fromClient, i)) {
                assertThatIOException()
                        .as("byte %d", i)
                        .isThrownBy(() -> predictable(1).accept(new MemoryStream(bytes), () -> true));
            }
        }
        for (int i = 0; i < fromServer.length; i++) {
            for (byte[] bytes : damaged(fromServer, i)) {
                assertThatIOException()
                        .as("byte %d", i)
                        .isThrownBy(() -> predictable(2).dial(new MemoryStream(bytes), 0));
            }
        }
    }

    private static byte[][] damaged(byte[] bytes, int index) {
        byte[] changed = bytes.clone();
        changed[index] ^= (byte) 0x80;
        return new byte[][] {changed, Arrays.copyOf(bytes, index)};
    }

    @Test
    void aPublicKeyOfSmallOrderIsRejected() {
        Arrays.fill(fromServer, NONCE + 2, NONCE + 2 + 32, (byte) 0);
        assertThatIOException()
                .isThrownBy(() -> member.dial(new MemoryStream(fromServer), 0))
                .withMessageContaining("the key exchange failed");
    }

    @Test
    void aLaterVersionIsToldThatItIsUnsupported() {
        var stream = new MemoryStream(new byte[] {'N', 'K', 2, 1});
        assertThatIOException().isThrownBy(() -> Preamble.read(stream, new byte[] {(byte) 0xD1, 'L'}));
        assertThat(stream.written.toByteArray()).containsExactly(0xD1, 'A', 'C', 'K', 1);
    }

    /** The expected key is from the HKDF of JDK 25, which released nodes use. */
    @Test
    void derivesTheSameSessionKeysAsReleasedNodes() throws Exception {
        var derivation = new Handshake.Derivation(
                "gossip".getBytes(ISO_8859_1),
                "shared".getBytes(ISO_8859_1),
                "transcript".getBytes(ISO_8859_1),
                "server".getBytes(ISO_8859_1));
        assertThat(derivation.derive("server key")).hasSize(32);
        assertThat(derivation.derive("client key"))
                .asHexString()
                .isEqualToIgnoringCase("0c74fbbce63cf8d800827b176b6687c4bd29cd77dd8c0a708789e74686d758a3");
    }
}
