package io.dunlin.node.network.services;

import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.platform.Platform;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Tracks which services a network's adopted backends still wait for (docs/adr/0139). A persistent endpoint is reachable as
 * soon as its device is adopted, which is before its program has declared its services again. Until then, the absence of
 * rules proves nothing. Names of services are in lower case. Guarded by the node's lock.
 */
final class AdoptedBackends {
    private final Platform platform;
    private final Predicate<String> isDeclared;

    /** Whether each service of an adopted backend is still awaited. Once false, an entry stays so. */
    private final Map<String, Boolean> awaited = new HashMap<>();

    private boolean isRecoveryOver;

    /**
     * Creates the state of a network without endpoints.
     *
     * @param isDeclared tests whether this node or another announces a service
     */
    AdoptedBackends(Platform platform, Predicate<String> isDeclared) {
        this.platform = platform;
        this.isDeclared = isDeclared;
    }

    /** Returns those of an endpoint's services that it waits for, and starts to wait for the new ones. */
    List<String> awaitedBy(Attachment endpoint, List<String> services) {
        if (isRecoveryOver || !endpoint.options().isPersistent() || !platform.isResumed(endpoint.device())) {
            return List.of();
        }
        services.forEach(service -> awaited.putIfAbsent(service, !isDeclared.test(service)));
        return services.stream().filter(this::isAwaited).toList();
    }

    boolean isAwaited(String service) {
        return awaited.getOrDefault(service, false);
    }

    /** Stops waiting for a service. */
    void release(String service) {
        awaited.replace(service, false);
    }

    /** Stops waiting for the services that have been declared. Returns whether there were any. */
    boolean releaseDeclared() {
        if (!awaited.containsValue(true)) {
            return false;
        }
        List<String> declared = awaited.keySet().stream()
                .filter(service -> isAwaited(service) && isDeclared.test(service))
                .toList();
        declared.forEach(this::release);
        return !declared.isEmpty();
    }

    /** Stops waiting for good, because the program has restored everything that it knows of. */
    void endRecovery() {
        isRecoveryOver = true;
        awaited.clear();
    }
}
