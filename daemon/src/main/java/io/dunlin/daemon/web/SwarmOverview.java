package io.dunlin.daemon.web;

import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.UpdateStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the web UI shows of a swarm. The page has no authentication, so this record lists its fields one by one, and
 * leaves out everything that may hold a password: the arguments, variables and labels of services, and of nodes.
 *
 * @param role {@code manager}, {@code worker}, or {@code none} outside a swarm
 * @param error the reason why the information is missing or may be outdated, or empty
 * @param nodes all nodes of the swarm; empty on a worker
 * @param services all services on a manager, and those in its own networks on a worker
 * @param errors the tasks that have failed or are unhealthy; empty on a worker
 * @param unexamined the number of unsettled services whose tasks were not read
 */
record SwarmOverview(
        String role, String error, List<Node> nodes, List<Service> services, List<TaskError> errors, int unexamined) {
    static final SwarmOverview NONE = new SwarmOverview("none", "", List.of(), List.of(), List.of(), 0);

    /** The number of services whose tasks are read. Each takes further queries, which compete with the scheduler. */
    static final int MAX_EXAMINED = 20;

    static final int MAX_ERRORS_PER_SERVICE = 10;
    private static final int MAX_MESSAGE_LENGTH = 300;
    private static final Pattern HEALTH_OUTPUT =
            Pattern.compile("(unhealthy|health check to pass): .*", Pattern.DOTALL);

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

    /**
     * A service.
     *
     * @param image the image or program without its arguments, or empty if the swarm runs no tasks for the service
     * @param replicas the task counts, or null if there are no tasks or this node is a worker
     */
    record Service(
            String network,
            String name,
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
     * @param upToDate the number of running tasks with the current specification, or null if the tasks were not read
     */
    record Update(
            String state,
            String message,
            String started,
            @Nullable Long upToDate) {}

    /** A task that has failed, is unhealthy, or cannot start. */
    record TaskError(String id, String name, String node, String state, int failures, String why, String since) {
        static boolean isError(SwarmTask task) {
            return task.result()
                    .map(result -> result == SwarmTask.Result.FAILED)
                    .orElseGet(() -> task.state() == SwarmTask.State.FAILED
                            || task.health() == SwarmTask.Health.UNHEALTHY
                            || (task.failures() > 0 && task.state() != SwarmTask.State.ENDING)
                            || (task.state() == SwarmTask.State.COMPLETE
                                    && task.exitCode().orElse(0) != 0));
        }

        static TaskError of(SwarmTask task) {
            Enum<?> state = task.result().isPresent()
                    ? task.result().get()
                    : task.health() == SwarmTask.Health.UNHEALTHY ? task.health() : task.state();
            return new TaskError(
                    task.id(),
                    task.name(),
                    task.node(),
                    state.name().toLowerCase(Locale.ROOT),
                    task.failures(),
                    summarize(task.why()),
                    task.since().toString());
        }
    }

    /** Reads the swarm's state. A failure, such as a lost quorum, becomes the overview's {@link #error}. */
    static SwarmOverview of(SwarmControl control) {
        String role = control.isManager() ? "manager" : "worker";
        try {
            return role.equals("manager") ? ofManager(control.swarm()) : ofWorker(control.swarm());
        } catch (IOException | IllegalStateException e) {
            return new SwarmOverview(role, OneLine.of(e), List.of(), List.of(), List.of(), 0);
        }
    }

    private static SwarmOverview ofWorker(Swarm swarm) throws IOException {
        List<Service> services = swarm.services().stream()
                .map(each -> describe(each, null, null))
                .toList();
        return new SwarmOverview("worker", swarm.problem(), List.of(), services, List.of(), 0);
    }

    private static SwarmOverview ofManager(Swarm swarm) throws IOException {
        var services = new ArrayList<Service>();
        var errors = new ArrayList<TaskError>();
        int unsettled = 0;
        for (SwarmService service : swarm.services()) {
            Long upToDate = null;
            if (isUnsettled(service) && ++unsettled <= MAX_EXAMINED) {
                List<SwarmTask> tasks = tasksWithHistory(swarm, service);
                upToDate = tasks.stream()
                        .filter(task -> task.state() == SwarmTask.State.RUNNING && task.isUpToDate())
                        .count();
                tasks.stream()
                        .filter(TaskError::isError)
                        .sorted(Comparator.comparing(SwarmTask::since).reversed())
                        .limit(MAX_ERRORS_PER_SERVICE)
                        .forEach(task -> errors.add(TaskError.of(task)));
            }
            services.add(describe(
                    service, service.tasks().isPresent() ? Replicas.of(service) : null, update(service, upToDate)));
        }
        List<Node> nodes = swarm.members().stream().map(Node::of).toList();
        return new SwarmOverview(
                "manager", swarm.problem(), nodes, services, errors, Math.max(0, unsettled - MAX_EXAMINED));
    }

    /** Returns whether the service lacks tasks, or its latest update has not completed. */
    private static boolean isUnsettled(SwarmService service) {
        int reached = service.replicas().isJob() ? service.completed() : service.running();
        return service.tasks().isPresent()
                && (reached < service.desired()
                        || service.update()
                                .filter(update -> update.state() != UpdateStatus.State.COMPLETED)
                                .isPresent());
    }

    private static List<SwarmTask> tasksWithHistory(Swarm swarm, SwarmService service) throws IOException {
        return Stream.concat(
                        swarm.tasks(service.network(), service.id()).stream(),
                        swarm.taskHistory(service.network(), service.id()).stream())
                .toList();
    }

    private static @Nullable Update update(SwarmService service, @Nullable Long upToDate) {
        Optional<UpdateStatus> update = service.update();
        return update.map(each -> new Update(
                        each.state().text(),
                        summarize(each.message()),
                        each.started().toString(),
                        upToDate))
                .orElse(null);
    }

    private static Service describe(SwarmService service, @Nullable Replicas replicas, @Nullable Update update) {
        return new Service(
                service.network(),
                service.spec().name(),
                service.spec().vips().stream().map(Object::toString).toList(),
                service.tasks().map(spec -> spec.command().getFirst()).orElse(""),
                PublishedPorts.of(service.published()).format(),
                replicas,
                update);
    }

    /** Shortens a message, and removes the output of a health command, which can quote the task's variables. */
    private static String summarize(String full) {
        String message = HEALTH_OUTPUT.matcher(full).replaceFirst("$1");
        return message.length() <= MAX_MESSAGE_LENGTH ? message : message.substring(0, MAX_MESSAGE_LENGTH) + "…";
    }
}
