package io.dunlin.overlay.settings;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import java.util.Map;

/**
 * A program's endpoint.
 *
 * @param spec the name, and the service and addresses if the program has chosen them
 * @param policy the program's own access rules, which are {@link AccessPolicy#OPEN} unless the mode is {@code OWN}
 * @param ruleMode which rules the program enforces
 * @param keepsAddress whether the address stays allocated after the exit, for the next program with the same name
 */
public record EndpointSettings(
        EndpointSpec spec, Map<String, String> labels, AccessPolicy policy, RuleMode ruleMode, boolean keepsAddress) {}
