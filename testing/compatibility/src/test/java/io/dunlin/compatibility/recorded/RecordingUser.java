package io.dunlin.compatibility.recorded;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.manage.ManagedSwarm;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Changes services through {@link Swarm}, and writes what it then sees to a transcript, including error messages. */
final class RecordingUser {
    static final List<String> SERVICES = List.of("web", "worker", "api");

    final Swarm swarm;
    private final RecordingManager manager;
    private final Transcript transcript;
    private final Choices choose;
    private final RandomDefinitions definitions;
    private final Map<String, String> seen = new HashMap<>();

    interface Operation {
        @Nullable
        Object run() throws IOException;
    }

    /** @param node any node. A listing asks it only for backends, and it has none */
    RecordingUser(RecordingManager manager, OverlayNode node, Transcript transcript, Choices choose) {
        var noneHasFailed = new NodeLiveness("", Set.of(), Set.of(), true);
        this.swarm = new ManagedSwarm(manager, manager.host, node, () -> noneHasFailed, Map::of);
        this.manager = manager;
        this.transcript = transcript;
        this.choose = choose;
        this.definitions = new RandomDefinitions(choose);
    }

    /** Runs an operation as a step of its own. */
    void step(String title, Operation operation) throws IOException {
        transcript.step(title);
        manager.advance(Duration.ofMillis(10));
        try {
            var _ = operation.run();
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            transcript.add((e instanceof SwarmException rejected
                            ? rejected.reason()
                            : e.getClass().getSimpleName()) + ": " + e.getMessage());
        }
        look();
    }

    /** Runs a random operation on one of the services, and creates the service if it is missing. */
    void act() throws IOException {
        String name = choose.among(SERVICES);
        Optional<ServiceEntry> entry = entry(name);
        if (entry.isEmpty()) {
            step("create " + name, () -> swarm.createService(definitions.create(name)));
            return;
        }
        SwarmService service = swarm.service(null, name);
        long index = service.revision().index() - (choose.oneIn(12) ? 1 : 0);
        switch (choose.below(service.error().isEmpty() ? 24 : 4)) {
            case 0, 1 -> step("remove " + name, () -> swarm.removeService(null, name));
            case 2, 4 -> step("roll back " + name, () -> swarm.rollBack(null, name));
            case 5, 6 -> step("revert " + name, () -> swarm.revertService(name, index));
            case 7 -> step("change nothing in " + name, () -> swarm.updateService(null, name, same -> same));
            case 8, 9, 10 -> step("scale " + name, () -> swarm.updateService(null, name, this::scale));
            case 11, 12 -> step("deploy " + name, () -> swarm.updateService(null, name, definitions::deploy));
            case 13, 14, 15, 16 ->
                step(
                        "deploy and update revision " + index + " of " + name,
                        () -> swarm.updateService(
                                null, name, index, before -> definitions.change(definitions.deploy(before))));
            case 17 -> {
                SortedMap<String, String> settings =
                        ForeignSettings.change(entry.get().settings(), choose);
                step("another version changes " + name, () -> store(entry.get(), settings));
            }
            default -> step("update " + name, () -> swarm.updateService(null, name, definitions::change));
        }
    }

    private ServiceDefinition scale(ServiceDefinition service) {
        return service.replicas(service.replicas().count(choose.below(6)));
    }

    Optional<ServiceEntry> entry(String name) {
        return manager.state.services().stream()
                .filter(each -> each.name().equals(name))
                .findFirst();
    }

    /** Replaces the settings of a service without any validation. */
    Outcome store(ServiceEntry service, SortedMap<String, String> settings) {
        return manager.change(new Command.UpdateService(service.id(), service.ports(), settings));
    }

    /** Records the state, and each service that a manager or a worker now lists differently. */
    void look() throws IOException {
        manager.recordState();
        for (boolean isWorker : List.of(true, false)) {
            manager.poseAsWorker(isWorker);
            for (SwarmService service : swarm.services()) {
                String subject = (isWorker ? "worker" : "manager") + " lists "
                        + service.spec().name();
                recordIfChanged(subject, describe(service.definition()));
                recordIfChanged(subject + " with status", status(service));
                recordIfChanged(
                        subject + " with previous",
                        service.previous().map(RecordingUser::describe).orElse("none"));
            }
        }
    }

    void recordIfChanged(String subject, String text) {
        if (!text.equals(seen.put(subject, text))) {
            transcript.add(subject + ": " + text);
        }
    }

    private static String status(SwarmService service) {
        return join(
                service.revision(),
                service.running() + "/" + service.desired() + "/" + service.completed(),
                service.update().map(each -> join(each.state(), each.message(), each.started(), each.completed())),
                service.tasksChanged(),
                service.waitsFor(),
                service.error());
    }

    private static String describe(ServiceDefinition service) {
        Replicas replicas = service.replicas();
        return join(
                service.spec(),
                service.network(),
                service.published(),
                service.labels(),
                service.annotations(),
                service.policy(),
                service.tasks().map(TaskSpec::toMap),
                replicas.mode(),
                replicas,
                replicas.maxConcurrent(),
                replicas.reservedCpus(),
                replicas.reservedMemory(),
                replicas.mostOnNode(),
                replicas.update(),
                replicas.hasRollbackPolicy() ? replicas.rollback() : "no rollback policy");
    }

    private static String join(Object... parts) {
        return Arrays.stream(parts).map(String::valueOf).collect(Collectors.joining(" | "));
    }
}
