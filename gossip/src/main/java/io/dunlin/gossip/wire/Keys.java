package io.dunlin.gossip.wire;

import io.dunlin.gossip.wire.internal.RotatingKeys;
import java.util.List;

/** The keys that a member uses to encrypt and decrypt gossip traffic. Thread-safe. */
public sealed interface Keys permits KeyRing, RotatingKeys {
    /**
     * Returns the primary encryption key. It is used unless automatic key rotation selects a different key for the
     * recipient.
     */
    KeyRing.Key primary();

    /** Returns the keys accepted for decryption, in the order in which they are tried. */
    List<KeyRing.Key> keys();
}
