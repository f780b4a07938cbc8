package io.dunlin.agent.options;

import io.dunlin.common.text.Excerpt;
import io.dunlin.daemon.config.AccessMode;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.EndpointOptions;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.settings.RuleMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options that say who may call the JVM, and how it appears to the servers that it calls.
 *
 * @param policy the JVM's own access rules
 * @param ruleMode which rules the JVM enforces
 * @param labels the labels of the JVM's endpoint
 */
public record AccessOptions(AccessPolicy policy, RuleMode ruleMode, Map<String, String> labels) {
    /**
     * Parses the options {@code allow-from}, {@code allow-mode} and {@code label}.
     *
     * @throws BadInput if a value is invalid
     */
    static AccessOptions parse(OptionValues values) {
        return new AccessOptions(policy(values), ruleMode(values), labels(values));
    }

    private static RuleMode ruleMode(OptionValues values) {
        RuleMode mode = values.one(Option.RULES, AccessOptions::parseMode)
                .orElse(values.has(Option.ALLOW_FROM) ? RuleMode.OWN : RuleMode.SHARED);
        if (mode == RuleMode.SHARED && values.has(Option.ALLOW_FROM)) {
            throw new BadInput(values.source(Option.RULES) + " is \"shared\", but allow-from guards only this JVM:"
                    + " remove it, and give allow-from to every replica");
        }
        if (mode == RuleMode.CLEAR && (values.has(Option.ALLOW_FROM) || !values.has(Option.SERVICE))) {
            throw new BadInput(values.source(Option.RULES)
                    + " clears the access rules of a service: it needs service=NAME, and no allow-from");
        }
        return mode;
    }

    private static RuleMode parseMode(String text) {
        for (RuleMode mode : RuleMode.values()) {
            if (mode.name().equalsIgnoreCase(text)) {
                return mode;
            }
        }
        throw new IllegalArgumentException("invalid mode \"" + Excerpt.of(text) + "\": expected own, shared or clear");
    }

    static AccessPolicy policy(OptionValues values) {
        List<AccessRule> rules = values.all(Option.ALLOW_FROM, AccessRule::parse);
        Optional<AccessMode> mode = values.one(Option.ALLOW_MODE, AccessMode::parse);
        if (rules.isEmpty() && mode.isPresent()) {
            throw new BadInput(values.source(Option.ALLOW_MODE) + " has no effect without rules: add allow-from=RULE");
        }
        return BadInput.validated(
                values.source(Option.ALLOW_FROM) + ": ",
                () -> mode.orElse(AccessMode.ENFORCE).policy(rules));
    }

    private static Map<String, String> labels(OptionValues values) {
        var labels = new HashMap<String, String>();
        for (String[] pair : values.all(Option.LABEL, text -> text.split("=", 2))) {
            labels.put(pair[0], pair.length == 1 ? "" : pair[1]);
        }
        return BadInput.validated(
                values.source(Option.LABEL) + ": ",
                () -> EndpointOptions.DEFAULT.labels(labels).labels());
    }
}
