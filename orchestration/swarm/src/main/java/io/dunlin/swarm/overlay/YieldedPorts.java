package io.dunlin.swarm.overlay;

import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.PublishedPort;
import io.dunlin.cluster.state.ServiceEntry;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The host-mode ports that a node does not open for a service, because other services publish them too. Such a port
 * belongs to the service that has a task on the node. The scheduler sees to it that there is at most one.
 */
record YieldedPorts(Set<Port> ports) {
    /** A service's ID, and the position of the port among those that it publishes. */
    record Port(String service, int index) {}

    static YieldedPorts of(NodeView view) {
        List<ServiceEntry> candidates = view.services().stream()
                .filter(service -> service.ports().stream().anyMatch(PublishedPort::isHostMode))
                .toList();
        var yielded = new HashSet<Port>();
        for (ServiceEntry service : candidates) {
            for (int i = 0; i < service.ports().size(); i++) {
                PublishedPort port = service.ports().get(i);
                List<String> publishers = candidates.stream()
                        .filter(each -> each.hasHostPort(port))
                        .map(ServiceEntry::id)
                        .toList();
                if (publishers.size() > 1 && !holder(view, publishers).equals(Optional.of(service.id()))) {
                    yielded.add(new Port(service.id(), i));
                }
            }
        }
        return new YieldedPorts(yielded);
    }

    private static Optional<String> holder(NodeView view, List<String> publishers) {
        return view.tasks().orElse(List.of()).stream()
                .filter(task -> !task.isComplete() && publishers.contains(task.service()))
                .min(Comparator.comparing((NodeView.Task task) -> !task.isWanted())
                        .thenComparing(NodeView.Task::service))
                .map(NodeView.Task::service);
    }

    boolean contains(ServiceEntry service, int index) {
        return ports.contains(new Port(service.id(), index));
    }
}
