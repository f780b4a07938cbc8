package io.dunlin.gossip.wire;

import java.util.List;

/** The key of the recorded captures and the fuzz corpora, which the public API refuses. */
public final class ZeroKeys {
    private ZeroKeys() {}

    public static KeyRing ring(int length) {
        return new KeyRing(List.of(KeyRing.Key.copyOf(new byte[length])));
    }
}
