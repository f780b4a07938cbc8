package io.dunlin.node;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules that say who may call a service. A service without rules accepts everything. With rules, its backends
 * accept only what a rule allows, and replies to the connections that they opened. Rules only allow, so their order
 * does not affect what passes. Immutable.
 *
 * <p>An endpoint that is a backend of several services accepts the union of the rules of those that have rules.
 *
 * @see NetworkPolicies
 */
public final class AccessPolicy {
    /** The maximum number of rules per policy. */
    public static final int MAX_RULES = 1_024;

    /** The policy without rules, which accepts everything. */
    public static final AccessPolicy OPEN = new AccessPolicy(List.of(), false);

    /**
     * The policy that admits no caller. Its only rule is {@link AccessRule#NOBODY}.
     *
     * @since 0.8.0
     */
    public static final AccessPolicy CLOSED = new AccessPolicy(List.of(AccessRule.NOBODY), false);

    private final List<AccessRule> rules;
    private final boolean isAudit;

    private AccessPolicy(List<AccessRule> rules, boolean isAudit) {
        this.rules = rules;
        this.isAudit = isAudit;
    }

    /**
     * Returns an enforced policy with the given rules, in the syntax of {@link AccessRule}, or {@link #CLOSED} if there are none.
     *
     * @throws IllegalArgumentException if a rule is invalid, or there are more than {@value #MAX_RULES}
     */
    public static AccessPolicy allowFrom(String... rules) {
        return of(Arrays.stream(rules).map(AccessRule::parse).toList());
    }

    /**
     * Returns an enforced policy with the given rules, or {@link #CLOSED} if there are none: an empty list of
     * callers admits nobody. Only {@link #OPEN} admits everybody.
     *
     * @throws IllegalArgumentException if there are more than {@value #MAX_RULES} distinct rules
     */
    public static AccessPolicy of(List<AccessRule> rules) {
        List<AccessRule> distinct = rules.stream()
                .filter(rule -> !rule.equals(AccessRule.NOBODY))
                .distinct()
                .toList();
        if (distinct.size() > MAX_RULES) {
            throw new IllegalArgumentException("the policy has " + distinct.size() + " rules: expected at most "
                    + MAX_RULES + "; use labels, subnets or port ranges to combine rules");
        }
        return distinct.isEmpty() ? CLOSED : new AccessPolicy(distinct, false);
    }

    /** Returns the rules in the order in which they were given, without duplicates. */
    public List<AccessRule> rules() {
        return rules;
    }

    /**
     * Returns a copy in audit mode, which denies nothing, and counts the packets that the rules would deny. A policy
     * without rules has no mode: for {@link #OPEN}, the result is {@code OPEN}.
     */
    public AccessPolicy audit() {
        return isOpen() ? this : new AccessPolicy(rules, true);
    }

    /** Returns whether the policy is in {@linkplain #audit audit mode}. */
    public boolean isAudit() {
        return isAudit;
    }

    /** Returns whether the policy has no rules, and therefore accepts everything. */
    public boolean isOpen() {
        return rules.isEmpty();
    }

    /** Returns whether the other policy has the same mode, and the same rules in the same order. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AccessPolicy policy && isAudit == policy.isAudit && rules.equals(policy.rules);
    }

    @Override
    public int hashCode() {
        return 31 * rules.hashCode() + Boolean.hashCode(isAudit);
    }

    /** Returns a human-readable form, such as {@code allow from api:5432,outside (audit)}. */
    @Override
    public String toString() {
        if (isOpen()) {
            return "open";
        }
        return rules.stream().map(AccessRule::toString).collect(joining(",", "allow from ", isAudit ? " (audit)" : ""));
    }
}
