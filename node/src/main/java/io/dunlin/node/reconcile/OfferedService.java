package io.dunlin.node.reconcile;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import java.util.List;

/**
 * A swarm service that a node should provide.
 *
 * @param published the ports that every host publishes for the service
 */
public record OfferedService(ServiceSpec spec, List<PublishedPort> published) {
    public OfferedService {
        published = List.copyOf(published);
    }
}
