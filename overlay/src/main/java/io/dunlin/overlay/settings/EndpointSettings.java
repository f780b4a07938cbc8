package io.dunlin.overlay.settings;

import io.dunlin.lb.Strategy;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import java.util.Map;
import java.util.Optional;

/**
 * A program's endpoint.
 *
 * @param spec the name, and the service, weight and addresses if the program has chosen them
 * @param metadata the first metadata
 * @param strategy the strategy that the program's service must have, if the program has chosen one
 * @param policy the program's own access rules, which are {@link AccessPolicy#OPEN} unless the mode is {@code OWN}
 * @param ruleMode which rules the program enforces
 * @param keepsAddress whether the address stays allocated after the exit, for the next program with the same name
 */
public record EndpointSettings(
        EndpointSpec spec,
        Map<String, String> labels,
        Map<String, String> metadata,
        Optional<Strategy> strategy,
        AccessPolicy policy,
        RuleMode ruleMode,
        boolean keepsAddress) {
    /** Creates the settings of a program that has neither metadata nor a strategy. */
    public EndpointSettings(
            EndpointSpec spec,
            Map<String, String> labels,
            AccessPolicy policy,
            RuleMode ruleMode,
            boolean keepsAddress) {
        this(spec, labels, Map.of(), Optional.empty(), policy, ruleMode, keepsAddress);
    }
}
