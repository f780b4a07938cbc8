package io.dunlin.ipsec.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.crypto.Hkdf;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.secret.SecretBytes;
import java.nio.ByteBuffer;

/**
 * Derives security association keys from a cluster-wide key, using HKDF with SHA-256 (RFC 5869). Each pair of nodes has
 * a separate key for each direction. The derivation includes both nodes' random boot IDs, so the key changes whenever
 * either node restarts. A node that was restarted therefore never reuses a sequence number with the same key, and
 * neither does one that was restored from a snapshot, once it has noticed that and drawn a new boot ID.
 * Likewise, a node that has lost its replay windows never accepts replayed packets.
 */
public final class KeyDerivation {
    /** The length of a boot ID in bytes. */
    public static final int BOOT_ID_LENGTH = 16;

    // The HKDF info prefixes, for domain separation. Neither string is a prefix of the other.
    private static final byte[] CONTEXT = "dunlin esp 1".getBytes(UTF_8);
    private static final byte[] SHARED_CONTEXT = "dunlin shared 1".getBytes(UTF_8);

    private KeyDerivation() {}

    /**
     * Derives the ESP key for traffic from one node to another.
     *
     * @param ringKey the cluster key, 16 or 32 bytes; the derived key has the same length
     * @param epoch the epoch of the cluster key
     * @param sender the ID of the sending node
     * @param receiver the ID of the receiving node
     * @param senderBoot the sender's boot ID: {@value #BOOT_ID_LENGTH} random bytes generated at each start
     * @param receiverBoot the receiver's boot ID
     */
    public static SaKey derive(
            byte[] ringKey, long epoch, String sender, String receiver, byte[] senderBoot, byte[] receiverBoot) {
        checkRingKey(ringKey);
        checkBootId(senderBoot);
        checkBootId(receiverBoot);
        byte[] from = sender.getBytes(UTF_8);
        byte[] to = receiver.getBytes(UTF_8);
        // Length prefixes make the encoding unambiguous.
        byte[] info = ByteBuffer.allocate(
                        CONTEXT.length + Long.BYTES + 2 * Integer.BYTES + from.length + to.length + 2 * BOOT_ID_LENGTH)
                .put(CONTEXT)
                .putLong(epoch)
                .putInt(from.length)
                .put(from)
                .putInt(to.length)
                .put(to)
                .put(senderBoot)
                .put(receiverBoot)
                .array();
        return new SaKey(expand(ringKey, info, ringKey.length + SaKey.SALT_LENGTH));
    }

    /**
     * Derives a key for a purpose other than ESP. All nodes that have the cluster key derive the same key, and the
     * derived key reveals nothing about the cluster key.
     *
     * @param ringKey the cluster key, 16 or 32 bytes; the derived key has the same length
     * @param epoch the epoch of the cluster key
     * @param purpose a label for the key's use; each label yields a different key
     */
    public static byte[] derive(byte[] ringKey, long epoch, String purpose) {
        checkRingKey(ringKey);
        byte[] label = purpose.getBytes(UTF_8);
        byte[] info = ByteBuffer.allocate(SHARED_CONTEXT.length + Long.BYTES + label.length)
                .put(SHARED_CONTEXT)
                .putLong(epoch)
                .put(label)
                .array();
        return expand(ringKey, info, ringKey.length);
    }

    private static byte[] expand(byte[] ringKey, byte[] info, int length) {
        return Hkdf.derive(new byte[0], info, length, ringKey);
    }

    private static void checkRingKey(byte[] ringKey) {
        if (ringKey.length != 16 && ringKey.length != 32) {
            throw new IllegalArgumentException(
                    "invalid cluster key length of " + ringKey.length + " bytes: expected 16 or 32");
        }
        SecretBytes.checkNotWiped(ringKey, ringKey.length);
    }

    private static void checkBootId(byte[] bootId) {
        if (bootId.length != BOOT_ID_LENGTH) {
            throw new IllegalArgumentException(
                    "invalid boot ID length of " + bootId.length + " bytes: expected " + BOOT_ID_LENGTH);
        }
    }
}
