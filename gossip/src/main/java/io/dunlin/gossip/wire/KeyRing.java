package io.dunlin.gossip.wire;

import io.dunlin.common.crypto.Sha256;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The encryption keys of a cluster. Messages are encrypted with the primary key and may be decrypted with any key. A
 * key can therefore be rotated without message loss in three steps, each completed on all nodes before the next:
 * {@link #install} the new key, {@link #use} it, and {@link #remove} the old one. The primary key cannot be removed.
 *
 * <p>Thread-safe. A removed key is wiped immediately, but a cipher that used it may retain derived key material until
 * its next use.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class KeyRing implements Keys, AutoCloseable {
    /**
     * The maximum number of keys in a key ring. The limit bounds the cost of an undecryptable packet, because the
     * receiver tries every key.
     */
    public static final int MAX_KEYS = 16;

    /**
     * The installed keys, primary key first. The list is empty only after {@link #close}. Updates are copy-on-write,
     * under the key ring's lock.
     */
    private volatile List<Key> keys;

    private volatile @Nullable Path file;

    // Both are guarded by this.
    private int users;
    private boolean isClosed;

    KeyRing(List<Key> keys) {
        this.keys = keys;
    }

    /**
     * Creates a ring with copies of the given keys. Duplicates are ignored.
     *
     * @throws IllegalArgumentException if a key is not 16, 24 or 32 bytes long or is all zeros, or there are too many
     *     keys
     */
    public static KeyRing of(byte[] primary, byte[]... others) {
        var ring = new KeyRing(List.of(Key.nonZero(primary)));
        for (byte[] other : others) {
            if (ring.install(other) == Outcome.FULL) {
                ring.close();
                throw new IllegalArgumentException(
                        "too many keys (" + (1 + others.length) + "): the maximum is " + MAX_KEYS);
            }
        }
        return ring;
    }

    /**
     * Records the file that the keys were read from. A node that runs with this ring follows that file.
     *
     * @hidden
     */
    public void setFile(Path source) {
        file = source;
    }

    /**
     * Returns the file that the keys were read from, if it can be read again.
     *
     * @hidden
     */
    public Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    /**
     * Adds {@code key} for decryption. Returns {@link Outcome#FULL} if the ring already has {@value #MAX_KEYS} keys.
     *
     * @throws IllegalArgumentException if the key is new and all zeros
     */
    public synchronized Outcome install(byte[] key) {
        if (find(key) != null) {
            return Outcome.UNCHANGED;
        }
        if (keys.size() == MAX_KEYS) {
            return Outcome.FULL;
        }
        var more = new ArrayList<>(keys);
        more.add(Key.nonZero(key));
        keys = List.copyOf(more);
        return Outcome.DONE;
    }

    /** Makes {@code key} the primary key. Returns {@link Outcome#UNKNOWN_KEY} if it is not installed. */
    public synchronized Outcome use(byte[] key) {
        Key primary = find(key);
        if (primary == null) {
            return Outcome.UNKNOWN_KEY;
        }
        if (keys.indexOf(primary) == 0) {
            return Outcome.UNCHANGED;
        }
        var reordered = new ArrayList<>(keys);
        reordered.remove(primary);
        reordered.addFirst(primary);
        keys = List.copyOf(reordered);
        return Outcome.DONE;
    }

    /**
     * Removes and wipes {@code key}. Returns {@link Outcome#PRIMARY_KEY} if it is the primary key, or
     * {@link Outcome#UNKNOWN_KEY} if it is not installed.
     */
    public synchronized Outcome remove(byte[] key) {
        Key old = find(key);
        if (old == null) {
            return Outcome.UNKNOWN_KEY;
        }
        if (keys.indexOf(old) == 0) {
            return Outcome.PRIMARY_KEY;
        }
        var fewer = new ArrayList<>(keys);
        fewer.remove(old);
        keys = List.copyOf(fewer);
        old.wipe();
        return Outcome.DONE;
    }

    /** Returns the primary key, which is used for encryption. */
    @Override
    public Key primary() {
        List<Key> now = keys;
        if (now.isEmpty()) {
            throw new IllegalStateException("the key ring is closed");
        }
        return now.getFirst();
    }

    /**
     * Returns an immutable snapshot of the key list, primary key first. The snapshot shares its key objects with the
     * ring, so a key that is removed from the ring later is zeroed in the snapshot too.
     */
    @Override
    public List<Key> keys() {
        return keys;
    }

    /**
     * Keeps the keys usable, even after {@link #close}, until the returned action runs. A member does this for as long as
     * it runs.
     *
     * @return an idempotent action that releases the keys
     * @throws IllegalStateException if the ring is closed
     * @since 0.7.0
     */
    public synchronized Runnable retain() {
        requireOpen();
        users++;
        return new Release();
    }

    private final class Release implements Runnable {
        private boolean hasRun; // Guarded by the ring.

        @Override
        public void run() {
            synchronized (KeyRing.this) {
                if (!hasRun) {
                    hasRun = true;
                    users--;
                    wipeIfUnused();
                }
            }
        }
    }

    /**
     * Closes the ring, so that it can neither be changed nor start a member. The keys are zeroed and removed at once, or
     * when the last member that runs with them has stopped. Encryption and decryption fail from then on.
     */
    @Override
    public synchronized void close() {
        isClosed = true;
        wipeIfUnused();
    }

    private void wipeIfUnused() {
        if (isClosed && users == 0) {
            List<Key> old = keys;
            keys = List.of();
            old.forEach(Key::wipe);
        }
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the key ring is closed");
        }
    }

    /** Returns a string with the fingerprints of the keys. */
    @Override
    public String toString() {
        return "KeyRing" + keys;
    }

    private @Nullable Key find(byte[] bytes) {
        checkLength(bytes);
        requireOpen();
        for (Key key : keys) {
            if (key.matches(bytes)) {
                return key;
            }
        }
        return null;
    }

    /** Returns whether {@code bytes} is a valid key length: 16, 24 or 32. */
    public static boolean isKeyLength(int bytes) {
        return bytes == 16 || bytes == 24 || bytes == 32;
    }

    private static void checkLength(byte[] key) {
        if (!isKeyLength(key.length)) {
            throw new IllegalArgumentException("invalid key length " + key.length + ": expected 16, 24 or 32 bytes");
        }
    }

    /** The result of an operation on the key ring. */
    public enum Outcome {
        /** The key ring was changed as requested. */
        DONE,
        /** The key ring was already in the requested state, so nothing changed. */
        UNCHANGED,
        /** The key is not in the ring. */
        UNKNOWN_KEY,
        /** The key is the primary key, which cannot be removed because outgoing messages are encrypted with it. */
        PRIMARY_KEY,
        /** The ring already has {@value KeyRing#MAX_KEYS} keys. */
        FULL
    }

    /** An AES key. It is identified by its fingerprint, and the key material is never printed. */
    public static final class Key implements SecretKey {
        private static final long serialVersionUID = 1;

        private final long id;
        private final AtomicLong sealed = new AtomicLong();
        private transient byte @Nullable [] bytes;

        /**
         * Copies and validates a key. The copy is checked, because another thread may be wiping the original.
         *
         * @hidden
         */
        public static Key nonZero(byte[] bytes) {
            Key key = copyOf(bytes);
            if (key.matches(new byte[bytes.length])) {
                throw new IllegalArgumentException(
                        "the key is all zeros, as if it had been wiped or never filled: expected random bytes, as"
                                + " \"overlay-node keys create cluster.key\" writes them");
            }
            return key;
        }

        static Key copyOf(byte[] bytes) {
            return new Key(bytes.clone());
        }

        /** Takes ownership of {@code bytes}. */
        Key(byte[] bytes) {
            checkLength(bytes);
            this.bytes = bytes;
            byte[] digest = Sha256.of(bytes);
            this.id = ByteBuffer.wrap(digest).getLong();
        }

        /**
         * Returns the first hexadecimal digits of the key's SHA-256 hash, which identify the key without revealing it.
         */
        public String fingerprint() {
            return HexFormat.of().toHexDigits((int) (id >>> 32));
        }

        /**
         * Returns the first 8 bytes of the key's SHA-256 hash.
         *
         * @hidden
         */
        public long id() {
            return id;
        }

        /** Returns the number of messages that this process has encrypted with the key. */
        public long sealed() {
            return sealed.get();
        }

        /**
         * Counts one use of this key.
         *
         * @hidden
         */
        public void countEncryption() {
            sealed.incrementAndGet();
        }

        /**
         * Returns whether this key has the given bytes.
         *
         * @hidden
         */
        public synchronized boolean matches(byte[] other) {
            return bytes != null && MessageDigest.isEqual(bytes, other);
        }

        @Override
        public String getAlgorithm() {
            return "AES";
        }

        @Override
        public String getFormat() {
            return "RAW";
        }

        /**
         * Returns a copy of the key material. Returns null once the key has been removed from its ring, so that ciphers
         * reject the key.
         */
        @Override
        public synchronized byte @Nullable [] getEncoded() {
            return bytes == null ? null : bytes.clone();
        }

        /**
         * Overwrites the key in memory.
         *
         * @hidden
         */
        public synchronized void wipe() {
            if (bytes != null) {
                Arrays.fill(bytes, (byte) 0);
                bytes = null;
            }
        }

        private void writeObject(ObjectOutputStream out) throws NotSerializableException {
            throw new NotSerializableException("a gossip key must not be serialized");
        }

        @Override
        public String toString() {
            return fingerprint();
        }
    }
}
