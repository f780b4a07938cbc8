package io.dunlin.node.state.records;

import io.dunlin.vxlan.wire.Vni;

/**
 * Builds and parses the gossip table keys of endpoints and services. A key consists of the VNI, a slash, and a name
 * without slashes, so the keys of one network sort together.
 */
public final class RowKey {
    private static final char SLASH = '/';

    private RowKey() {}

    public static String of(Vni vni, String name) {
        return lowerBound(vni) + name;
    }

    /** Returns the name part of a key, or the whole key if it has no slash. */
    public static String name(String key) {
        return key.substring(key.indexOf(SLASH) + 1);
    }

    public static boolean isOf(Vni vni, String key) {
        return key.startsWith(lowerBound(vni));
    }

    /** Returns the lower bound for a range scan of the network's gossip table keys. */
    public static String lowerBound(Vni vni) {
        return vni.toString() + SLASH;
    }

    /** Returns the upper bound for a range scan of the network's gossip table keys. */
    public static String upperBound(Vni vni) {
        return vni.toString() + (char) (SLASH + 1);
    }
}
