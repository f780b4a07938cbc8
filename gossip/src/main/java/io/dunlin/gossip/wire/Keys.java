package io.dunlin.gossip.wire;

import java.util.List;

/** The keys with which a member encrypts and decrypts. Thread-safe. */
public sealed interface Keys permits KeyRing, TurningKeys {
    /** Returns the key that encrypts messages for which no more specific key applies. */
    KeyRing.Key primary();

    /** Returns the keys accepted for decryption, in the order in which they are tried. */
    List<KeyRing.Key> keys();
}
