package io.dunlin.swarm;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus.BackendStatus;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a swarm service's state. Only the library implements this interface, and later versions may add
 * methods.
 */
public interface SwarmService {
    String id();

    /** Returns the name of the service's network. */
    String network();

    /** Returns the service's specification, including its allocated virtual IPs. */
    ServiceSpec spec();

    /** Returns the published ports, including the port numbers that the managers assigned. */
    default List<PublishedPort> published() {
        return List.of();
    }

    /**
     * Returns the task specification, or empty if the swarm runs no tasks for this service and its backends are
     * attached externally.
     */
    default Optional<TaskSpec> tasks() {
        return Optional.empty();
    }

    /** Returns the desired replica count and placement. Meaningful only if {@link #tasks} is present. */
    default Replicas replicas() {
        return Replicas.of(0);
    }

    /** Returns the number of running tasks. */
    default int running() {
        return 0;
    }

    /**
     * Returns why some tasks cannot be scheduled, or an empty string if all can. Only managers have this information.
     */
    default String waitsFor() {
        return "";
    }

    /**
     * Returns the parse error if the service's stored settings are unreadable, or an empty string otherwise. A service
     * with unreadable settings can be listed and removed, but not updated or scheduled. The other methods return
     * default values for those settings.
     */
    default String error() {
        return "";
    }

    /**
     * Returns the nodes that announce this service, as seen by the queried node. That node must have joined the
     * service's network.
     */
    List<String> nodes();

    /**
     * Returns the service's backends, as seen by the queried node. That node must have joined the service's network.
     */
    List<BackendStatus> backends();
}
