package io.dunlin.ipsec.rotation.internal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's copy of the data-path keys.
 *
 * <p>The current key is used for sending. During a key rotation, the ring also holds the next and the previous key,
 * which are used for receiving. When a network partition heals, the ring may also receive keys from the other side of
 * the partition.
 *
 * <p>Immutable, except that retiring a key wipes it in every ring that holds it.
 */
public final class KeyRing implements AutoCloseable {
    /**
     * The maximum number of keys in the key ring. A key rotation needs three. The remaining capacity is for keys
     * received from other nodes when a network partition heals.
     */
    static final int MAX_KEYS = 8;

    public static final KeyRing EMPTY = new KeyRing(List.of(), null, 0);

    private final List<RingKey> keys;

    @Nullable
    private final KeyId current;

    private final long dueMillis;

    /**
     * Creates a key ring.
     *
     * @param keys the keys in ascending order
     * @param current the ID of the current key, or null if there are no keys
     * @param dueMillis the wall-clock time of the next rotation, in milliseconds since the epoch. It is stored with the
     *     keys so that the schedule survives restarts and leader changes
     */
    KeyRing(List<RingKey> keys, @Nullable KeyId current, long dueMillis) {
        this.keys = List.copyOf(keys);
        this.current = current;
        this.dueMillis = dueMillis;
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /** Returns whether the current key is the only one, meaning that no rotation is in progress. */
    boolean hasSingleKey() {
        return keys.size() == 1;
    }

    boolean isFull() {
        return keys.size() == MAX_KEYS;
    }

    /** Returns the keys, oldest first. */
    List<RingKey> keys() {
        return keys;
    }

    /** Returns the ID of the key that this node prefers for sending, or null if the ring is empty. */
    public @Nullable KeyId current() {
        return current;
    }

    /** Returns the ID of the newest key, or null if the ring is empty. */
    public @Nullable KeyId newest() {
        return keys.isEmpty() ? null : keys.getLast().id();
    }

    /** Returns the time of the next key rotation, in milliseconds since the epoch. */
    public long dueMillis() {
        return dueMillis;
    }

    /** Returns the key with the given ID, or null if it is not in the ring. */
    @Nullable
    RingKey key(KeyId id) {
        for (RingKey each : keys) {
            if (each.id().equals(id)) {
                return each;
            }
        }
        return null;
    }

    /**
     * Returns whether the given key ID is newer than all keys in this key ring. Only newer keys can be added, which
     * prevents a retired key from being added again.
     */
    boolean isBehind(@Nullable KeyId id) {
        KeyId newest = newest();
        return id != null && (newest == null || id.isAfter(newest));
    }

    /**
     * Returns a copy of this key ring with a newer key added. The new key is used only for receiving until it is
     * promoted to be the current key. If the ring was empty, the new key becomes the current key immediately.
     */
    KeyRing with(RingKey key, long due) {
        if (!isBehind(key.id()) || isFull()) {
            throw new IllegalArgumentException(key + " cannot be added to " + this);
        }
        var more = new ArrayList<>(keys);
        more.add(key);
        return new KeyRing(more, current == null ? key.id() : current, due);
    }

    /**
     * Returns a copy of this key ring with the given key promoted to be the current (sending) key. The promoted key
     * must be newer than the key it replaces.
     */
    KeyRing promote(KeyId id) {
        if (key(id) == null || current != null && !id.isAfter(current)) {
            throw new IllegalArgumentException("key " + id + " cannot become the current key of " + this);
        }
        return new KeyRing(keys, id, dueMillis);
    }

    /** Returns a copy of this key ring without a key, which it wipes. It may be any key except the current one. */
    KeyRing retire(KeyId id) {
        RingKey key = key(id);
        if (key == null || id.equals(current)) {
            throw new IllegalArgumentException("key " + id + " cannot be retired from " + this);
        }
        var fewer = new ArrayList<>(keys);
        fewer.remove(key);
        var remaining = new KeyRing(fewer, current, dueMillis);
        key.close();
        return remaining;
    }

    KeyRing withDue(long due) {
        return new KeyRing(keys, current, due);
    }

    /**
     * Derives a purpose-specific subkey from each key in this key ring, and returns the subkeys, newest first. The
     * subkeys therefore rotate together with the cluster key. The caller must wipe them.
     */
    public List<byte[]> derived(String purpose) {
        return keys.reversed().stream().map(key -> key.derive(purpose)).toList();
    }

    /** Returns the key IDs, without any key material. */
    @Override
    public String toString() {
        return "key ring " + keys.stream().map(RingKey::id).toList() + " current " + current;
    }

    /** Wipes all keys. */
    @Override
    public void close() {
        keys.forEach(RingKey::close);
    }
}
