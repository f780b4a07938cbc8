package io.dunlin.overlay.settings;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import java.util.Map;

/**
 * A program's endpoint.
 *
 * @param spec the name, and the service and addresses if the program has chosen them
 * @param policy the access rules of that service. {@link AccessPolicy#OPEN} leaves the service's rules as they are
 * @param ruleMode what those rules apply to
 * @param keepsAddress whether the address stays allocated after the exit, for the next program with the same name
 */
public record EndpointSettings(
        EndpointSpec spec, Map<String, String> labels, AccessPolicy policy, RuleMode ruleMode, boolean keepsAddress) {}
