package io.dunlin.overlay.input;

import io.dunlin.common.host.SystemName;
import io.dunlin.lb.internal.LegalName;
import java.security.SecureRandom;

/** Derives node names from the host name. */
public final class HostName {
    private static final int MAX_LENGTH = 63;
    private static final int SUFFIX_LENGTH = 6;

    private HostName() {}

    public static String ofThisHost() {
        return SystemName.read().orElse("localhost");
    }

    public static String toNodeName(String host) {
        String name = host.replaceAll("[^A-Za-z0-9_.-]", "-")
                .replaceAll("\\.{2,}", ".")
                .replaceAll("^[^A-Za-z0-9]+|\\.$", "");
        String truncated =
                name.substring(0, Math.min(name.length(), MAX_LENGTH)).replaceAll("\\.$", "");
        return LegalName.isLegal(truncated) ? truncated : "node";
    }

    /**
     * Returns a name for a temporary node: the host name plus a random suffix. The suffix avoids name collisions with
     * nodes that are running or recently ran on this host.
     */
    public static String temporary() {
        var random = new SecureRandom();
        var suffix = new StringBuilder("-");
        for (int i = 0; i < SUFFIX_LENGTH; i++) {
            suffix.append(Character.forDigit(random.nextInt(Character.MAX_RADIX), Character.MAX_RADIX));
        }
        return withSuffix(suffix.toString());
    }

    /** Returns a node name that consists of the host name, shortened if necessary, and the suffix. */
    public static String withSuffix(String suffix) {
        String host = toNodeName(ofThisHost());
        return toNodeName(host.substring(0, Math.min(host.length(), MAX_LENGTH - suffix.length())) + suffix);
    }
}
