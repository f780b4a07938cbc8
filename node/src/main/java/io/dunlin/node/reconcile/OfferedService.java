package io.dunlin.node.reconcile;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import java.util.List;

/**
 * A swarm service that a node should provide.
 *
 * @param published the ports that every host publishes for the service
 * @param aliases the service's additional DNS names in the network
 */
public record OfferedService(ServiceSpec spec, List<PublishedPort> published, List<String> aliases) {
    public OfferedService {
        published = List.copyOf(published);
        aliases = List.copyOf(aliases);
    }
}
