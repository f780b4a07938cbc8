package io.dunlin.node.network.services;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the policies that cannot hold, because a backend is in the node's own network namespace (docs/adr/0139). Its sockets
 * are the host's, so clients on the host's networks reach them without passing the node.
 */
final class HostBackends {
    private static final AccessRule ALL_OUTSIDE = AccessRule.parse("outside");

    private HostBackends() {}

    /**
     * Returns why an endpoint's policies do not hold, with the remedy, or empty if they do.
     *
     * @param policies the policies of the endpoint's services, by name
     */
    static Optional<String> bypass(EndpointSpec endpoint, EndpointOptions options, Map<String, AccessPolicy> policies) {
        return policies.entrySet().stream()
                .filter(entry -> restrictsOutside(entry.getValue()))
                .findFirst()
                // A loose device is created in the node's namespace, and then moved to its container.
                .filter(_ -> options.looseDevice().isEmpty() && isInNodesNamespace(endpoint.place()))
                .map(
                        entry -> "the access rules of service \"" + entry.getKey() + "\" cannot protect endpoint \""
                                + endpoint.name()
                                + "\" from the host's networks, because it is in the host's network namespace: give it"
                                + " its own namespace, or add the rule \"outside\" and leave those clients to the host's firewall");
    }

    /** Throws an {@link IllegalStateException} if an endpoint's policies would not hold. */
    static void requireNoBypass(EndpointSpec endpoint, EndpointOptions options, Map<String, AccessPolicy> policies) {
        bypass(endpoint, options, policies).ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
    }

    private static boolean restrictsOutside(AccessPolicy policy) {
        return !policy.isOpen() && !policy.isAudit() && !policy.rules().contains(ALL_OUTSIDE);
    }

    private static boolean isInNodesNamespace(EndpointSpec.Place place) {
        return switch (place) {
            case EndpointSpec.Place.OwnNamespace() -> true;
            case EndpointSpec.Place.InMemory _ -> false;
            case EndpointSpec.Place.NamespacePath(Path path) -> isNodesNamespace(path);
            case EndpointSpec.Place.NamespacePid(long pid) -> isNodesNamespace(Path.of("/proc/" + pid + "/ns/net"));
        };
    }

    private static boolean isNodesNamespace(Path namespace) {
        try {
            return Files.isSameFile(namespace, Path.of("/proc/self/ns/net"));
        } catch (IOException _) {
            return false; // The workload has gone, and nobody can reach it.
        }
    }
}
