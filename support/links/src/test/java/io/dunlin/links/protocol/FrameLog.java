package io.dunlin.links.protocol;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Describes the frames in a stream of a session with fixed keys. */
final class FrameLog implements FrameReader.Receiver {
    private static final LinkMemory.Buffer BUFFER = LinkMemory.Buffer.allocate();

    final List<String> events = new ArrayList<>();

    static Handshake.Session session(boolean isAuthenticated) {
        byte[] key = new byte[32];
        try {
            var proofs = new KeyProofs(
                    isAuthenticated ? KeyRing.of("k".repeat(32).getBytes(StandardCharsets.US_ASCII)) : null,
                    key,
                    key,
                    key);
            return new Handshake.Session(
                    "peer", 0, new SessionCipher(key, () -> false), new SessionCipher(key, () -> false), proofs);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns one encrypted frame for each of the given plaintexts. */
    static byte[] encrypted(List<byte[]> plaintexts) {
        SessionCipher cipher = session(true).sending();
        var stream = new MemoryStream();
        for (byte[] plaintext : plaintexts) {
            byte[] body = assertDoesNotThrow(() -> cipher.encrypt(plaintext));
            stream.write(ByteBuffer.allocate(3 + body.length)
                    .put((byte) 2)
                    .putShort((short) body.length)
                    .put(body)
                    .flip());
        }
        return stream.written.toByteArray();
    }

    /** Returns the events of a stream that is read in pieces of {@code step} bytes. A failure is the last event. */
    static List<String> of(byte[] bytes, int step, LinkMemory memory, boolean isAuthenticated) {
        var log = new FrameLog();
        var stream = new MemoryStream(bytes);
        stream.step = step;
        var reader = new FrameReader(session(isAuthenticated), memory, log);
        try {
            int count = 0;
            while (count >= 0) {
                count = reader.read(stream, BUFFER);
            }
        } catch (IOException e) {
            log.events.add("error: " + e.getMessage());
        }
        reader.release();
        return log.events;
    }

    static String describe(String kind, byte[] content) {
        return kind + " " + content.length + " " + Arrays.hashCode(content);
    }

    @Override
    public void packet(MemorySegment segment, long offset, int length) {
        events.add(describe("packet", segment.asSlice(offset, length).toArray(JAVA_BYTE)));
    }

    @Override
    public void message(byte[] message) {
        events.add(describe("message", message));
    }

    @Override
    public void messageDropped() {
        events.add("dropped");
    }

    @Override
    public void ping() {
        events.add("ping");
    }

    @Override
    public void proofs(byte[] proofs) {
        events.add(describe("proofs", proofs));
    }
}
