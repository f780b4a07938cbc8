package io.dunlin.gossip.wire.internal;

import static java.util.Objects.requireNonNull;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.Keys;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's encryption keys when automatic key rotation is enabled. They consist of a static key ring and a list of
 * rotating keys. A new member needs only the key ring to join. Rotating keys are supplied by the application, never by
 * gossip messages, and may temporarily differ between members.
 *
 * <p>Each message is encrypted with the newest local key that the recipient has {@linkplain KeyAnnouncement announced}.
 * If there is no such key, the key ring's primary key is used. This happens when the recipient is new, has lost its
 * keys or runs plain memberlist. Two members thus use a new key as soon as both have it, and no coordinated switchover
 * is needed. All keys are accepted for decryption, regardless of which one is used for sending.
 *
 * <p>Thread-safe.
 */
public final class RotatingKeys implements Keys, AutoCloseable {
    /**
     * The maximum number of rotating keys. The limit bounds the cost of an undecryptable packet, because the receiver
     * tries every key.
     */
    public static final int MAX_KEYS = 8;

    private final KeyRing ring;
    /** The rotating keys, newest first. Updates are copy-on-write, under this object's lock. */
    private volatile List<KeyRing.Key> rotating = List.of();

    private boolean isClosed; // Guarded by this.

    /**
     * Creates a key set that initially has no rotating keys.
     *
     * @param ring the static key ring. The caller retains ownership, and may modify the ring while it is in use
     */
    public RotatingKeys(KeyRing ring) {
        this.ring = requireNonNull(ring, "ring");
    }

    /**
     * Replaces the rotating keys. Other members learn which keys this member has only through {@link #announce}.
     * Previous keys that are not in the new list are zeroed immediately. To avoid packet loss, omit a key only after a
     * newer key has been in use for longer than a packet can be in flight.
     *
     * @param newestFirst up to {@value #MAX_KEYS} keys of 16, 24 or 32 bytes each, and not all zeros; they are copied
     * @throws IllegalStateException if this object is closed
     */
    public synchronized void rotate(List<byte[]> newestFirst) {
        if (isClosed) {
            throw new IllegalStateException("the rotating keys are closed");
        }
        if (newestFirst.size() > MAX_KEYS) {
            throw new IllegalArgumentException(
                    "too many rotating keys (" + newestFirst.size() + "): the maximum is " + MAX_KEYS);
        }
        List<KeyRing.Key> before = rotating;
        var next = new ArrayList<KeyRing.Key>();
        for (byte[] bytes : newestFirst) {
            KeyRing.Key kept = find(before, bytes);
            next.add(kept == null ? KeyRing.Key.nonZero(bytes) : kept);
        }
        rotating = List.copyOf(next);
        before.stream().filter(key -> !next.contains(key)).forEach(KeyRing.Key::wipe);
    }

    private static KeyRing.@Nullable Key find(List<KeyRing.Key> keys, byte[] bytes) {
        for (KeyRing.Key key : keys) {
            if (key.matches(bytes)) {
                return key;
            }
        }
        return null;
    }

    /** Returns the key ring's primary key. */
    @Override
    public KeyRing.Key primary() {
        return ring.primary();
    }

    /** Returns the rotating keys, newest first, followed by the ring's keys. */
    @Override
    public List<KeyRing.Key> keys() {
        var all = new ArrayList<>(rotating);
        all.addAll(ring.keys());
        return all;
    }

    /** Returns the encryption key to use for a recipient, based on the key IDs in its member metadata {@code meta}. */
    public KeyRing.Key keyFor(Bytes meta) {
        for (KeyRing.Key key : rotating) {
            if (KeyAnnouncement.contains(meta, key.id())) {
                return key;
            }
        }
        return ring.primary();
    }

    /** Returns the member metadata {@code meta} with the IDs of the rotating keys appended. */
    public Bytes announce(Bytes meta) {
        return KeyAnnouncement.append(
                meta, rotating.stream().mapToLong(KeyRing.Key::id).toArray());
    }

    /**
     * Returns the number of packets and stream messages encrypted with the newest rotating key, or 0 if there is none.
     */
    public long sealedByNewest() {
        List<KeyRing.Key> now = rotating;
        return now.isEmpty() ? 0 : now.getFirst().sealed();
    }

    /** Zeroes and removes the rotating keys. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            rotate(List.of());
            isClosed = true;
        }
    }

    /** Returns a string with the fingerprints of the keys. */
    @Override
    public String toString() {
        return "RotatingKeys" + rotating + " and " + ring;
    }
}
