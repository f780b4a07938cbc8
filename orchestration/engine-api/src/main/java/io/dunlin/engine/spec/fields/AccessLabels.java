package io.dunlin.engine.spec.fields;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The labels that set a service's {@link AccessPolicy}: {@code io.dunlin.allow-from} and {@code io.dunlin.allow-mode}.
 *
 * <p>{@code docker stack deploy} puts the stack's name before the name of each service, and a stack file does not know
 * that name. In the rules of a stack's service, a bare name such as {@code api} therefore means a service of the same
 * stack, unless it has the stack's prefix already. {@code service=NAME} is always the full name.
 */
final class AccessLabels {
    static final String FROM = "allow-from";
    static final String MODE = "allow-mode";

    private static final String STACK = "com.docker.stack.namespace";
    private static final String EXPLICIT = "service=";

    /** The value that opens a service. Omitting the label does not, because that is also how its last rule is revoked. */
    private static final String EVERYONE = "*";

    /** The prefix of the names of the stack's services; empty for a service outside a stack. */
    private final String stackPrefix;

    /** @param labels the service's labels, which name its stack */
    AccessLabels(Map<String, String> labels) {
        String stack = labels.getOrDefault(STACK, "");
        this.stackPrefix = stack.isEmpty() ? "" : stack.toLowerCase(Locale.ROOT) + "_";
    }

    /** Adds the labels that stand for a policy. */
    void write(AccessPolicy policy, Map<String, String> labels) {
        if (!policy.isOpen()) {
            labels.put(
                    LabelFields.PREFIX + FROM,
                    policy.rules().stream().map(this::format).collect(Collectors.joining(",")));
        }
        if (policy.isAudit()) {
            labels.put(LabelFields.PREFIX + MODE, "audit");
        }
    }

    private String format(AccessRule rule) {
        return lacksPrefix(rule) && !rule.toString().startsWith(EXPLICIT) ? EXPLICIT + rule : rule.toString();
    }

    private boolean lacksPrefix(AccessRule rule) {
        return rule.kind() == AccessRule.Kind.SERVICE && !rule.name().startsWith(stackPrefix);
    }

    /**
     * Returns the policy that the labels set.
     *
     * @param settings the labels by their name after the prefix
     * @param before the service's current policy
     */
    AccessPolicy read(Map<String, String> settings, AccessPolicy before) {
        Optional<AccessPolicy> policy = LabelFields.value(
                settings, FROM, text -> text.equals(EVERYONE) ? AccessPolicy.OPEN : AccessPolicy.of(rules(text)));
        if (policy.isEmpty() && !before.isOpen()) {
            throw new IllegalArgumentException(
                    "the service has access rules, so it needs the label " + LabelFields.PREFIX + FROM
                            + ": list its callers, or set it to \"nobody\", or to \"*\" to admit everyone");
        }
        boolean isAudit =
                LabelFields.value(settings, MODE, AccessLabels::isAudit).orElse(false);
        return policy.map(each -> isAudit ? each.audit() : each).orElse(AccessPolicy.OPEN);
    }

    /** Splits at white space too, so that a YAML block scalar can have one rule per line. */
    private List<AccessRule> rules(String text) {
        List<AccessRule> rules = Stream.of(text.split("[,\\s]+"))
                .filter(rule -> !rule.isEmpty())
                .map(this::parse)
                .toList();
        if (rules.isEmpty()) { // This is usually an unset variable, which must not open the service.
            throw new IllegalArgumentException(
                    "it has no rules: expected a list such as api:5432,outside, or \"nobody\", or \"*\" to admit everyone");
        }
        return rules;
    }

    private AccessRule parse(String text) {
        AccessRule rule = AccessRule.parse(text);
        return lacksPrefix(rule) && !text.contains("=") ? AccessRule.parse(EXPLICIT + stackPrefix + text) : rule;
    }

    private static boolean isAudit(String mode) {
        return switch (mode) {
            case "audit" -> true;
            case "enforce" -> false;
            default -> throw new IllegalArgumentException("\"" + mode + "\": expected enforce or audit");
        };
    }

    /** Refuses rules that would have no effect, because a warning is easily missed and the service would be open. */
    static void refuseMisplaced(Draft draft) {
        String key = LabelFields.PREFIX + FROM;
        String containerLabels = Draft.CONTAINER + LabelFields.LABELS;
        if (draft.isChanged(containerLabels) && draft.written(containerLabels).has(key)) {
            throw Draft.invalid(
                    containerLabels,
                    key + " has no effect on containers: set it on the service, with --label or deploy.labels",
                    null);
        }
    }
}
