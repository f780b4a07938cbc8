package io.dunlin.agent.endpoint;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The host names that the user has assigned to the overlay, beyond the network's own (docs/adr/0094). All names are in lower
 * case, without a trailing dot.
 *
 * @param domain the DNS domain of a Kubernetes namespace, such as {@code shop.svc.cluster.local}
 * @param declared the endpoints and services that are never looked up on the host, even if they do not exist yet
 */
public record NamePolicy(Optional<String> domain, Set<String> declared) {
    private static final Pattern STATEFUL_POD = Pattern.compile(".+-\\d+");

    /** Pods send their service account's token to this Service, so no peer may stand in for it. */
    private static final String API_SERVER = "kubernetes";

    public NamePolicy {
        declared = Set.copyOf(declared);
    }

    /**
     * Returns the overlay's name for {@code SERVICE.DOMAIN} or {@code POD.SERVICE.DOMAIN}, or empty if the host name is
     * not that of a service on the overlay.
     *
     * @param isOnOverlay tests a name without dots
     */
    Optional<String> translate(String host, Predicate<String> isOnOverlay) {
        String[] labels = host.split("\\.", 3);
        if (domain.isEmpty() || labels.length < 2 || labels[0].equals(API_SERVER)) {
            return Optional.empty();
        }
        boolean isService = isDomain(host.substring(labels[0].length() + 1)) && isOnOverlay.test(labels[0]);
        // Without the domain, only a declared service counts, or a peer could take route-66.com with the service "com".
        boolean isPod = labels.length == 2
                ? declared.contains(labels[1])
                        && STATEFUL_POD.matcher(labels[0]).matches()
                : isDomain(labels[2]) && isOnOverlay.test(labels[1]);
        return isService || isPod ? Optional.of(labels[0]) : Optional.empty();
    }

    /** A pod's search path completes {@code NAMESPACE} and {@code NAMESPACE.svc} to the whole domain. */
    boolean isDomain(String suffix) {
        return domain.filter(whole -> whole.equals(suffix)
                        || whole.startsWith(suffix + ".svc.")
                        || (suffix.endsWith(".svc") && whole.startsWith(suffix + ".")))
                .isPresent();
    }
}
