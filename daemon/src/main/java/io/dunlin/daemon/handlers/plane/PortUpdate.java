package io.dunlin.daemon.handlers.plane;

import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.DesiredState;
import java.util.List;

/**
 * One request's change to the published ports of a service. It is derived from the desired state under the reconciler's
 * lock, so that it keeps what a reload has just changed. Not thread-safe.
 */
final class PortUpdate {
    private final String network;
    private final ServiceSpec service;
    private final PublishedChange change;
    private List<PublishedPort> before = List.of();
    private List<PublishedPort> after = List.of();

    PortUpdate(String network, ServiceSpec service, PublishedChange change) {
        this.network = network;
        this.service = service;
        this.change = change;
    }

    DesiredState applyTo(DesiredState desired) {
        before = desired.published(network, service.name());
        after = change.applyTo(service.name(), before);
        PublishedPort.check(service, after);
        return after.equals(before) ? desired : desired.publish(network, service.name(), after);
    }

    /** Reverts the last {@link #applyTo}. If the ports have changed since, only the added ones are removed. */
    DesiredState undo(DesiredState desired) {
        List<PublishedPort> current = desired.published(network, service.name());
        List<PublishedPort> restored = current.equals(after)
                ? before
                : current.stream()
                        .filter(port -> before.contains(port) || !after.contains(port))
                        .toList();
        return restored.equals(current) ? desired : desired.publish(network, service.name(), restored);
    }
}
