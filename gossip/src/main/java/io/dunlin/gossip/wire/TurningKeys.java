package io.dunlin.gossip.wire;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's encryption keys under automatic key rotation. They consist of the rotating keys and the static key ring,
 * which is all that a new member needs in order to join. Rotating keys are supplied by the application, never by gossip
 * messages, and may temporarily differ between members.
 *
 * <p>A message to a member is encrypted with the newest local key that the member has {@linkplain KeyAnnouncement
 * announced}. If there is none, because the member is new, has lost its keys or runs plain memberlist, the ring's
 * primary key is used. Two members thus use a new key as soon as both have it, and no coordinated switch is needed. All
 * keys are accepted for decryption, regardless of which one is used for sending.
 *
 * <p>Thread-safe.
 */
public final class TurningKeys implements Keys, AutoCloseable {
    /**
     * The maximum number of rotating keys. The number is limited because every key is tried on a packet that cannot be
     * decrypted.
     */
    public static final int MAX_KEYS = 8;

    private final KeyRing ring;
    /** The rotating keys, newest first. The list is replaced as a whole under this object's lock. */
    private volatile List<KeyRing.Key> rotating = List.of();

    /**
     * Creates an instance without rotating keys.
     *
     * @param ring the key ring, which the caller still owns and may modify while in use
     */
    public TurningKeys(KeyRing ring) {
        this.ring = ring;
    }

    /**
     * Replaces the rotating keys. Other members learn which keys this member has only through {@link #announce}.
     * Previous keys that are not in the new list are zeroed immediately. To avoid packet loss, omit a key only after a
     * newer key has been in use for longer than a packet can be in flight.
     *
     * @param newestFirst up to {@value #MAX_KEYS} keys of 16, 24 or 32 bytes each; they are copied
     */
    public synchronized void turn(List<byte[]> newestFirst) {
        if (newestFirst.size() > MAX_KEYS) {
            throw new IllegalArgumentException(
                    newestFirst.size() + " rotating keys are too many: the maximum is " + MAX_KEYS);
        }
        List<KeyRing.Key> before = rotating;
        var next = new ArrayList<KeyRing.Key>();
        for (byte[] bytes : newestFirst) {
            KeyRing.Key kept = find(before, bytes);
            next.add(kept == null ? new KeyRing.Key(bytes) : kept);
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

    /** Returns the key for encrypting messages to a member with the metadata {@code meta}. */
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
    public void close() {
        turn(List.of());
    }

    /** Returns a string with the fingerprints of the keys. */
    @Override
    public String toString() {
        return "TurningKeys" + rotating + " and " + ring;
    }
}
