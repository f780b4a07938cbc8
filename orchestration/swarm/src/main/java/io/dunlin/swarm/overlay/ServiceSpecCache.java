package io.dunlin.swarm.overlay;

import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.ipam.Address;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.service.stored.ServiceCodec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps parsed service specifications. A node receives all its services with every change to its view, and parsing them
 * each time would dominate the cost of a change. Thread-safe.
 */
final class ServiceSpecCache {
    private final Map<Source, ServiceSpec> parsed = new ConcurrentHashMap<>();

    /** Everything that a specification is derived from. */
    private record Source(String name, boolean hasVip, List<Address> vips, String json, String timeouts) {}

    /**
     * Returns the specification of a service in one of its networks.
     *
     * @throws IllegalStateException if this version cannot read the settings
     */
    ServiceSpec get(ServiceEntry service, ServiceEntry.Attachment attachment) {
        return parsed.computeIfAbsent(
                new Source(
                        service.name(),
                        service.hasVip(),
                        attachment.vips(),
                        ServiceCodec.json(service),
                        ServiceCodec.timeouts(service)),
                _ -> ServiceCodec.spec(service.attachments(List.of(attachment))));
    }

    /** Empties the cache once more than half of it is outdated. */
    void trim(NodeView view) {
        int needed = view.services().stream()
                .mapToInt(service -> 1 + service.others().size())
                .sum();
        if (parsed.size() > 2 * needed) {
            parsed.clear();
        }
    }
}
