package io.dunlin.gossip.wire;

import java.util.List;

/** The all-zero keys of captured traffic, golden bytes and fuzz corpora, which the public API refuses. */
public final class ZeroKeys {
    private ZeroKeys() {}

    public static KeyRing ring(int keyLength) {
        return new KeyRing(List.of(new KeyRing.Key(new byte[keyLength])));
    }
}
