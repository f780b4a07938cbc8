package io.dunlin.engine.tasks;

import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The services and nodes that the tasks of one request refer to, keyed by ID. */
record Inventory(Map<String, SwarmService> services, Map<String, SwarmMember> nodes) {
    static Inventory read(Swarm swarm, Collection<SwarmService> services) throws IOException {
        return new Inventory(
                services.stream().collect(Collectors.toMap(SwarmService::id, Function.identity(), (one, _) -> one)),
                swarm.members().stream().collect(Collectors.toMap(SwarmMember::id, Function.identity())));
    }

    /** Returns a task's service, or empty if it has been removed. */
    Optional<SwarmService> service(SwarmTask task) {
        return Optional.ofNullable(services.get(task.serviceId()));
    }

    /** Returns a task's node if that is up. */
    Optional<SwarmMember> liveNode(SwarmTask task) {
        return Optional.ofNullable(nodes.get(task.nodeId())).filter(SwarmMember::isUp);
    }

    TaskStatus status(SwarmTask task) {
        return TaskStatus.of(task, service(task), liveNode(task).isPresent());
    }
}
