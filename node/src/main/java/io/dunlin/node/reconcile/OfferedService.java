package io.dunlin.node.reconcile;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import java.util.List;

/**
 * A service of a swarm as a node is to offer it.
 *
 * @param published ports of all hosts that lead to it
 */
public record OfferedService(ServiceSpec spec, List<PublishedPort> published) {
    public OfferedService {
        published = List.copyOf(published);
    }
}
