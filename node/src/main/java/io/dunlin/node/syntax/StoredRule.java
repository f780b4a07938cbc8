package io.dunlin.node.syntax;

import io.dunlin.node.AccessRule;

/**
 * The text of an {@link AccessRule} in files and between nodes. There, a bare {@code nobody} is the name of a service, as
 * in version 0.7.0, and {@link AccessRule#NOBODY} is written as its subnet. Every version thus enforces the same rule.
 */
public final class StoredRule {
    private StoredRule() {}

    public static String format(AccessRule rule) {
        return rule.equals(AccessRule.NOBODY) ? AccessRuleSyntax.NO_SOURCE.toString() : rule.toString();
    }

    /**
     * Parses a stored rule.
     *
     * @throws IllegalArgumentException if the rule is invalid
     */
    public static AccessRule parse(String text) {
        return AccessRule.parse(text.startsWith(AccessRuleSyntax.NOBODY) ? "service=" + text : text);
    }
}
