package io.dunlin.daemon.web;

import static io.dunlin.swarm.health.TaskMessages.summarize;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the web UI shows of a swarm. The page has no authentication, so this record lists its fields one by one, and
 * leaves out everything that may hold a password: the arguments, variables and labels of services, and of nodes.
 *
 * @param role {@code manager}, {@code worker}, or {@code none} outside a swarm
 * @param error the reason why the information is missing or may be outdated, or empty
 * @param nodes all nodes of the swarm; empty on a worker
 * @param networks all networks of the swarm; empty on a worker
 * @param services all services on a manager, and those in its own networks on a worker
 * @param errors the latest tasks that have failed or are unhealthy; empty on a worker
 * @param omittedErrors the number of further such tasks
 */
record SwarmOverview(
        String role,
        String error,
        List<Node> nodes,
        List<Network> networks,
        List<Service> services,
        List<TaskError> errors,
        int omittedErrors) {
    static final SwarmOverview NONE = withoutState("none", "", List.of());

    /** How long a failure needs attention. */
    static final Duration RECENT = Duration.ofMinutes(5);

    static final int MAX_ERRORS = 200;
    static final int MAX_ERRORS_PER_SERVICE = 10;

    /** A node, in the terms of {@link NodesReply.Node}. */
    record Node(
            String id,
            String name,
            String status,
            String availability,
            String managerStatus,
            String address,
            String platform) {
        static Node of(SwarmMember member) {
            NodesReply.Node node = NodesReply.Node.of(member);
            String platform = node.os().isEmpty() ? "" : node.os() + "/" + node.architecture();
            return new Node(
                    node.id(),
                    node.name(),
                    node.status(),
                    node.availability(),
                    node.managerStatus(),
                    node.address(),
                    platform);
        }
    }

    /** A network, in the terms of {@link StatusReply.Network}. */
    record Network(
            String name, int vni, List<String> subnets, boolean encrypted, boolean internal, List<Endpoint> endpoints) {
        /** Takes the name of each task's service by network and address. */
        static Network of(SwarmNetwork network, Map<List<?>, String> services) {
            return new Network(
                    network.name(),
                    network.vni(),
                    texts(network.subnets()),
                    network.isEncrypted(),
                    network.isInternal(),
                    network.attached().stream()
                            .map(each -> new Endpoint(
                                    each.endpoint(),
                                    each.node(),
                                    texts(each.addresses()),
                                    services.getOrDefault(List.of(network.name(), each.addresses()), "")))
                            .toList());
        }
    }

    /** An endpoint. Its service is empty unless it belongs to a task. */
    record Endpoint(String name, String node, List<String> addresses, String service) {}

    /**
     * A service.
     *
     * @param networks all its networks, starting with {@code network}
     * @param nodes the nodes of its tasks; empty on a worker
     * @param image the image or program without its arguments, or empty if the swarm runs no tasks for the service
     * @param replicas the task counts, or null if there are no tasks or this node is a worker
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record Service(
            String network,
            String name,
            List<String> networks,
            List<String> nodes,
            List<String> vips,
            String image,
            String published,
            @Nullable Replicas replicas,
            @Nullable Update update) {}

    /**
     * The task counts of a service.
     *
     * @param completed the number of completed tasks of a job, or null if the service is no job
     * @param waitsFor the reason why some tasks cannot be scheduled, or empty
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record Replicas(
            String mode, int desired, int running, @Nullable Integer completed, String waitsFor) {
        static Replicas of(SwarmService service) {
            return new Replicas(
                    service.replicas().mode().text(),
                    service.desired(),
                    service.running(),
                    service.replicas().isJob() ? service.completed() : null,
                    summarize(service.waitsFor()));
        }
    }

    /**
     * The latest rolling update of a service.
     *
     * @param upToDate the number of running tasks with the current specification
     */
    record Update(String state, String message, String started, long upToDate) {}

    /**
     * A task that has failed, is unhealthy, or cannot start.
     *
     * @param network the first network of its service
     * @param recent whether it has entered its state within {@link #RECENT}
     */
    record TaskError(
            String id,
            String name,
            String network,
            String service,
            String node,
            String state,
            int failures,
            String why,
            String since,
            boolean recent) {
        static boolean isError(SwarmTask task) {
            return task.result()
                    .map(result -> result == SwarmTask.Result.FAILED)
                    .orElseGet(() -> task.state() == SwarmTask.State.FAILED
                            || task.health() == SwarmTask.Health.UNHEALTHY
                            || (task.failures() > 0 && task.state() != SwarmTask.State.ENDING)
                            || (task.state() == SwarmTask.State.COMPLETE
                                    && task.exitCode().orElse(0) != 0));
        }

        static TaskError of(SwarmTask task, String network, Instant now) {
            Enum<?> state = task.result().isPresent()
                    ? task.result().get()
                    : task.health() == SwarmTask.Health.UNHEALTHY ? task.health() : task.state();
            return new TaskError(
                    task.id(),
                    task.name(),
                    network,
                    task.service(),
                    task.node(),
                    state.name().toLowerCase(Locale.ROOT),
                    task.failures(),
                    summarize(task.why()),
                    task.since().toString(),
                    task.since().isAfter(now.minus(RECENT)));
        }
    }

    /** Reads the swarm's state. A failure, such as a lost quorum, becomes the overview's {@link #error}. */
    static SwarmOverview of(SwarmControl control, Instant now) {
        String role = control.isManager() ? "manager" : "worker";
        try {
            return role.equals("manager") ? ofManager(control.swarm(), now) : ofWorker(control.swarm());
        } catch (IOException | IllegalStateException e) {
            return withoutState(role, OneLine.of(e), List.of());
        }
    }

    private static SwarmOverview withoutState(String role, String error, List<Service> services) {
        return new SwarmOverview(role, error, List.of(), List.of(), services, List.of(), 0);
    }

    private static SwarmOverview ofWorker(Swarm swarm) throws IOException {
        return withoutState(
                "worker",
                swarm.problem(),
                swarm.services().stream()
                        .map(each -> describe(each, null, List.of()))
                        .toList());
    }

    private static SwarmOverview ofManager(Swarm swarm, Instant now) throws IOException {
        Map<String, List<SwarmTask>> tasks = swarm.allTasks().stream()
                .filter(task -> !task.isPending())
                .collect(Collectors.groupingBy(SwarmTask::serviceId));
        var services = new ArrayList<Service>();
        var serviceByAddress = new HashMap<List<?>, String>();
        var errors = new ArrayList<TaskError>();
        int failed = 0;
        for (SwarmService service : swarm.services()) {
            List<SwarmTask> own = tasks.getOrDefault(service.id(), List.of());
            services.add(describe(service, service.tasks().isPresent() ? Replicas.of(service) : null, own));
            for (SwarmTask task : own) {
                task.addresses()
                        .forEach((network, addresses) ->
                                serviceByAddress.put(List.of(network, addresses), task.service()));
            }
            List<SwarmTask> failures = own.stream().filter(TaskError::isError).toList();
            failed += failures.size();
            failures.stream()
                    .sorted(Comparator.comparing(SwarmTask::since).reversed())
                    .limit(MAX_ERRORS_PER_SERVICE)
                    .forEach(task -> errors.add(TaskError.of(task, service.network(), now)));
        }
        List<TaskError> latest = errors.stream()
                .sorted(Comparator.comparing((TaskError error) -> Instant.parse(error.since()))
                        .reversed())
                .limit(MAX_ERRORS)
                .toList();
        return new SwarmOverview(
                "manager",
                swarm.problem(),
                swarm.members().stream().map(Node::of).toList(),
                swarm.networks().stream()
                        .map(each -> Network.of(each, serviceByAddress))
                        .toList(),
                services,
                latest,
                failed - latest.size());
    }

    private static Service describe(SwarmService service, @Nullable Replicas replicas, List<SwarmTask> tasks) {
        long upToDate = tasks.stream()
                .filter(task -> task.state() == SwarmTask.State.RUNNING && task.isUpToDate())
                .count();
        return new Service(
                service.network(),
                service.spec().name(),
                service.networks().stream().map(SwarmService.Network::name).toList(),
                tasks.stream()
                        .filter(task -> task.result().isEmpty())
                        .map(SwarmTask::node)
                        .distinct()
                        .toList(),
                texts(service.networks().stream()
                        .flatMap(each -> each.vips().stream())
                        .toList()),
                service.tasks().map(spec -> spec.command().getFirst()).orElse(""),
                PublishedPorts.of(service.published()).format(),
                replicas,
                service.update()
                        .map(each -> new Update(
                                each.state().text(),
                                summarize(each.message()),
                                each.started().toString(),
                                upToDate))
                        .orElse(null));
    }

    private static List<String> texts(List<?> values) {
        return values.stream().map(Object::toString).toList();
    }
}
