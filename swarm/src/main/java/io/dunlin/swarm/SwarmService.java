package io.dunlin.swarm;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus.BackendStatus;
import java.util.List;
import java.util.Optional;

/** A service of a swarm, as it was when it was asked about. The library alone makes these; later versions may say more. */
public interface SwarmService {
    String id();

    /** The name of its network. */
    String network();

    /** How it was asked for, with the virtual IPs that it got. */
    ServiceSpec spec();

    /** The ports of hosts that lead to it, with the numbers that managers chose. */
    default List<PublishedPort> published() {
        return List.of();
    }

    /** What its tasks run; empty: the swarm runs none for it, and its backends are attached by others. */
    default Optional<TaskSpec> tasks() {
        return Optional.empty();
    }

    /** How many tasks it wants, and where. Without {@link #tasks} it has no meaning. */
    default Replicas replicas() {
        return Replicas.of(0);
    }

    /** How many of its tasks run. */
    default int running() {
        return 0;
    }

    /** Says why it does not get all the tasks that it wants; empty: it does, or managers alone know. */
    default String waitsFor() {
        return "";
    }

    /**
     * Says why its stored settings cannot be read; empty if they can. Such a service can be listed and removed, but not updated or scheduled, and the
     * other methods return neutral values for the unreadable parts.
     */
    default String error() {
        return "";
    }

    /** The nodes that offer it, as far as the one that was asked hears of them: it has to take part in the network. */
    List<String> nodes();

    /** The endpoints behind it, as far as the node that was asked hears of them: it has to take part in the network. */
    List<BackendStatus> backends();
}
