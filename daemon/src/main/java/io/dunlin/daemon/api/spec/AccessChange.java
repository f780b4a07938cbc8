package io.dunlin.daemon.api.spec;

import io.dunlin.daemon.config.AccessMode;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.overlay.input.BadInput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to the access rules of a service. Rules have the syntax of {@link AccessRule}.
 *
 * @param allowFrom the rules that replace the current ones, or an empty list to keep those
 * @param allowFromAdd the rules to add
 * @param allowFromRemove the rules to remove, which happens before any are added. Removing the last one leaves
 *     the rule {@code nobody}
 * @param allowMode {@code enforce} or {@code audit}, or null to keep the mode
 * @param allowAll whether to remove all rules, which is the only change that opens a service
 */
public record AccessChange(
        List<String> allowFrom,
        List<String> allowFromAdd,
        List<String> allowFromRemove,
        @Nullable String allowMode,
        boolean allowAll) {
    public static final AccessChange NONE = of(List.of(), null);

    public static final AccessChange ALLOW_ALL = new AccessChange(List.of(), List.of(), List.of(), null, true);

    /** Returns the change that gives a new service its rules. */
    public static AccessChange of(List<String> allowFrom, @Nullable String allowMode) {
        return new AccessChange(allowFrom, List.of(), List.of(), allowMode, false);
    }

    /**
     * Checks everything that does not depend on the current rules.
     *
     * @return this change
     * @throws BadInput if a value is invalid, or contradicts another
     */
    public AccessChange validated() {
        if (allowAll && !equals(ALLOW_ALL)) {
            throw new BadInput(
                    "--allow-all removes all access rules, so it cannot be combined with other changes to them");
        }
        if (!allowFrom.isEmpty() && !(allowFromAdd.isEmpty() && allowFromRemove.isEmpty())) {
            throw new BadInput(
                    "--allow-from replaces all access rules, so it cannot be combined with --allow-from-add or"
                            + " --allow-from-rm: list all rules with --allow-from");
        }
        try {
            List.of(allowFrom, allowFromAdd, allowFromRemove).forEach(rules -> rules.forEach(AccessRule::parse));
            var _ = modeOr(AccessMode.ENFORCE);
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
        return this;
    }

    /**
     * Returns the policy of a service after this change.
     *
     * @throws BadInput if the change is invalid, removes a rule that the service lacks, or sets a mode without rules
     */
    public AccessPolicy applyTo(String service, AccessPolicy before) {
        if (validated().allowAll()) {
            return AccessPolicy.OPEN;
        }
        var rules = new ArrayList<>(allowFrom.isEmpty() ? before.rules() : parse(allowFrom));
        for (AccessRule removal : parse(allowFromRemove)) {
            if (!before.rules().contains(removal)) {
                throw new BadInput("service \"" + service + "\" has no access rule " + removal + ": it has "
                        + (before.isOpen() ? "none" : before.rules()));
            }
            rules.remove(removal);
        }
        rules.addAll(parse(allowFromAdd));
        if (rules.isEmpty() && !before.isOpen()) {
            if (before.rules().contains(AccessRule.NOBODY)) {
                throw new BadInput("removing the rule nobody does not open service \"" + service
                        + "\": admit callers with --allow-from, or everyone with --allow-all");
            }
            rules.add(AccessRule.NOBODY);
        }
        if (rules.isEmpty() && allowMode != null) {
            throw new BadInput("service \"" + service + "\" would have no access rules, so the mode " + allowMode
                    + " has no effect: add a rule with --allow-from");
        }
        return BadInput.validated(() -> modeOr(AccessMode.of(before)).policy(rules));
    }

    /**
     * Like {@link #applyTo}, for a service whose latest policy the node has lost.
     *
     * @throws IllegalStateException if the result would depend on that policy
     */
    public AccessPolicy applyToLost(String service) {
        if (!allowAll && allowFrom.isEmpty()) {
            throw new IllegalStateException("this node could not store the latest rules of service \"" + service
                    + "\" before it restarted, so it cannot change single ones: start a node that has them, or list all"
                    + " rules with --allow-from");
        }
        return applyTo(service, AccessPolicy.OPEN);
    }

    private AccessMode modeOr(AccessMode current) {
        return allowMode == null ? current : AccessMode.parse(allowMode);
    }

    private static List<AccessRule> parse(List<String> rules) {
        return rules.stream().map(AccessRule::parse).toList();
    }
}
