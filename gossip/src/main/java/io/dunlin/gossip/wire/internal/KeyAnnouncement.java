package io.dunlin.gossip.wire.internal;

import io.dunlin.gossip.wire.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The IDs of a member's rotating encryption keys, appended to its gossip metadata. The metadata is part of the alive
 * message, so peers learn a member's key IDs as soon as they discover the member. When a member restarts, its new list
 * replaces the old one. The format is:
 * <pre>
 * other metadata │ key IDs (8 each), newest first │ count (1) │ "DKey" (4)
 * </pre>
 *
 * <p>A key's ID is the first 8 bytes of its SHA-256 hash. Other memberlist applications see the announcement as part of
 * the metadata.
 */
public final class KeyAnnouncement {
    /**
     * The maximum number of key IDs that a member advertises, newest first. Four are enough for the active key, keys
     * that are being added or retired, and a key from the other side of a network partition.
     */
    public static final int MAX_KEYS = 4;

    private static final int MAGIC = 0x444b_6579;
    private static final int TRAILER = 1 + Integer.BYTES;
    /** The maximum length of an announcement, in bytes. */
    public static final int MAX_LENGTH = MAX_KEYS * Long.BYTES + TRAILER;

    private KeyAnnouncement() {}

    /**
     * Returns the member metadata {@code meta} with up to {@link #MAX_KEYS} key IDs appended, taken from the start of
     * {@code ids}. Returns {@code meta} unchanged if {@code ids} is empty.
     */
    static Bytes append(Bytes meta, long[] ids) {
        if (ids.length == 0) {
            return meta;
        }
        int count = Math.min(ids.length, MAX_KEYS);
        byte[] other = meta.array();
        var all =
                ByteBuffer.allocate(other.length + count * Long.BYTES + TRAILER).put(other);
        for (int i = 0; i < count; i++) {
            all.putLong(ids[i]);
        }
        return Bytes.wrap(all.put((byte) count).putInt(MAGIC).array());
    }

    /** Returns whether the key ID list at the end of the member metadata {@code meta} contains the given ID. */
    static boolean contains(Bytes meta, long id) {
        int count = count(meta);
        var bytes = ByteBuffer.wrap(meta.array());
        for (int i = 0; i < count; i++) {
            if (bytes.getLong(meta.length() - TRAILER - (i + 1) * Long.BYTES) == id) {
                return true;
            }
        }
        return false;
    }

    /** Returns a member's metadata without the trailing list of key IDs. */
    public static Bytes strip(Bytes meta) {
        int count = count(meta);
        return count == 0
                ? meta
                : Bytes.wrap(Arrays.copyOf(meta.array(), meta.length() - TRAILER - count * Long.BYTES));
    }

    /** Returns the number of key IDs appended to the member metadata, or 0 if there are none. */
    private static int count(Bytes meta) {
        if (meta.length() < TRAILER) {
            return 0;
        }
        var bytes = ByteBuffer.wrap(meta.array());
        int count = bytes.get(meta.length() - TRAILER);
        boolean isAnnouncement = bytes.getInt(meta.length() - Integer.BYTES) == MAGIC
                && count >= 1
                && count <= MAX_KEYS
                && meta.length() >= TRAILER + count * Long.BYTES;
        return isAnnouncement ? count : 0;
    }
}
