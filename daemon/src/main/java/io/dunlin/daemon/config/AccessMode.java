package io.dunlin.daemon.config;

import io.dunlin.common.text.Excerpt;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import java.util.List;
import java.util.Locale;

/** What a service's access rules do with a packet that they do not allow, as users write it. */
public enum AccessMode {
    /** The packet is refused and counted. */
    ENFORCE,
    /** The packet is delivered and counted. */
    AUDIT;

    /**
     * Parses {@code enforce} or {@code audit}.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static AccessMode parse(String text) {
        for (AccessMode mode : values()) {
            if (mode.text().equalsIgnoreCase(text)) {
                return mode;
            }
        }
        throw new IllegalArgumentException(
                "unknown access mode \"" + Excerpt.of(text) + "\": expected enforce or audit");
    }

    public static AccessMode of(AccessPolicy policy) {
        return policy.isAudit() ? AUDIT : ENFORCE;
    }

    /**
     * Returns the policy with the given rules in this mode, or the open policy if none are given.
     *
     * @throws IllegalArgumentException if there are too many rules
     */
    public AccessPolicy policy(List<AccessRule> rules) {
        AccessPolicy policy = rules.isEmpty() ? AccessPolicy.OPEN : AccessPolicy.of(rules);
        return this == AUDIT ? policy.audit() : policy;
    }

    /** Returns the text that {@link #parse} accepts. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
