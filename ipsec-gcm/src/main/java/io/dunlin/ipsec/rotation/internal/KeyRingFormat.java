package io.dunlin.ipsec.rotation.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dunlin.common.crypto.Sha256;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The file format of a node's key ring.
 * <pre>
 * "DUNLINKR" │ version (1) │ due (8) │ key count (1) │ index of the current key (1)
 * each key: epoch (8) │ tag (8) │ length (1) │ key (16 or 32)
 * SHA-256 of all preceding bytes (32)
 * </pre>
 *
 * <p>The hash detects corruption, not forgery: anyone who can write the file can also read the keys.
 */
final class KeyRingFormat {
    private static final byte[] MAGIC = "DUNLINKR".getBytes(US_ASCII);
    private static final int VERSION = 1;
    private static final int HEADER = MAGIC.length + 1 + Long.BYTES + 2;
    private static final int HASH = 32;
    private static final int MAX_KEY = 2 * Long.BYTES + 1 + RingKey.AES_256_LENGTH;
    static final int MAX_LENGTH = HEADER + KeyRing.MAX_KEYS * MAX_KEY + HASH;

    private KeyRingFormat() {}

    /** Encodes a ring. The result contains keys, so the caller must wipe it. */
    static byte[] encode(KeyRing ring) {
        int length = HEADER + HASH;
        int current = 0;
        for (int i = 0; i < ring.keys().size(); i++) {
            RingKey key = ring.keys().get(i);
            length += 2 * Long.BYTES + 1 + key.length();
            current = key.id().equals(ring.current()) ? i : current;
        }
        ByteBuffer out = ByteBuffer.allocate(length)
                .put(MAGIC)
                .put((byte) VERSION)
                .putLong(ring.dueMillis())
                .put((byte) ring.keys().size())
                .put((byte) current);
        for (RingKey key : ring.keys()) {
            byte[] bytes = key.copy();
            out.putLong(key.id().epoch())
                    .putLong(key.id().tag())
                    .put((byte) bytes.length)
                    .put(bytes);
            Arrays.fill(bytes, (byte) 0);
        }
        return out.put(hash(out.array(), length - HASH)).array();
    }

    /**
     * Decodes the contents of a key ring file.
     *
     * @throws KeyRingException if the bytes are not a complete key ring of a supported version
     */
    static KeyRing decode(byte[] data) throws KeyRingException {
        if (data.length < HEADER + HASH || data.length > MAX_LENGTH) {
            throw new KeyRingException("invalid key ring size of " + data.length + " bytes: expected " + (HEADER + HASH)
                    + " to " + MAX_LENGTH);
        }
        if (!Arrays.equals(data, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw new KeyRingException("not a key ring: wrong magic number");
        }
        if (data[MAGIC.length] != VERSION) {
            throw new KeyRingException(
                    "version " + (data[MAGIC.length] & 0xff) + " is not supported: expected " + VERSION);
        }
        int end = data.length - HASH;
        if (!Arrays.equals(hash(data, end), Arrays.copyOfRange(data, end, data.length))) {
            throw new KeyRingException("truncated or corrupt: checksum mismatch");
        }
        var keys = new ArrayList<RingKey>();
        try {
            return read(ByteBuffer.wrap(data, MAGIC.length + 1, end - MAGIC.length - 1), keys);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            keys.forEach(RingKey::close);
            throw new KeyRingException("malformed despite a valid checksum: " + e);
        }
    }

    private static KeyRing read(ByteBuffer in, List<RingKey> keys) {
        long due = in.getLong();
        int count = in.get();
        int current = in.get();
        if (count < 0 || count > KeyRing.MAX_KEYS || current < 0 || current >= Math.max(count, 1)) {
            throw new IllegalArgumentException("invalid key count " + count + " or current key index " + current);
        }
        for (int i = 0; i < count; i++) {
            var id = new KeyId(in.getLong(), in.getLong());
            int length = in.get();
            RingKey.checkLength(length);
            if (i > 0 && !id.isAfter(keys.getLast().id())) {
                throw new IllegalArgumentException("key " + id + " is out of order");
            }
            var key = new byte[length];
            in.get(key);
            keys.add(new RingKey(id, key));
        }
        if (in.hasRemaining()) {
            throw new IllegalArgumentException(in.remaining() + " trailing bytes");
        }
        return new KeyRing(keys, keys.isEmpty() ? null : keys.get(current).id(), due);
    }

    private static byte[] hash(byte[] data, int length) {
        MessageDigest sha = Sha256.newDigest();
        sha.update(data, 0, length);
        return sha.digest();
    }
}
