package io.dunlin.daemon.handlers;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.daemon.api.reply.LogPageReply;
import io.dunlin.daemon.api.reply.LogSourcesReply;
import io.dunlin.daemon.api.reply.LogSourcesReply.Source;
import io.dunlin.daemon.api.reply.OutputReply;
import io.dunlin.daemon.api.request.LogRequests.GetLogPage;
import io.dunlin.daemon.api.request.LogRequests.ListLogSources;
import io.dunlin.daemon.api.request.ServiceRequests.GetTaskOutput;
import io.dunlin.daemon.api.spec.LogTimes;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.tasks.logs.TaskOutput;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Handles the control API requests for the logs of a swarm's tasks. */
record LogHandler(Supplier<Swarm> swarm) {
    /** The size of a page. Even a page of empty lines then fits the 8 MiB that clients accept in a reply. */
    private static final int PAGE_BYTES = 256 << 10;

    /** The minimum length of a task ID prefix, so that a mistyped service name is not taken for one. */
    private static final int MIN_PREFIX_LENGTH = 4;

    private static final int MAX_LINES = 10_000;

    private static final int MAX_PARALLEL_FETCHES = 8;

    /**
     * The maximum combined log output of all tasks, in bytes. The reply is a single line of JSON, and clients accept at
     * most 8 MiB per line.
     */
    private static final int MAX_OUTPUT_BYTES = 3 << 20;

    /**
     * The minimum number of characters kept per task when log output is truncated. This leaves room for an error
     * message, regardless of the number of tasks.
     */
    private static final int MIN_LENGTH = 256;

    LogSourcesReply sources(ListLogSources request) throws IOException {
        Set<String> up = swarm.get().members().stream()
                .filter(SwarmMember::isUp)
                .map(SwarmMember::name)
                .collect(Collectors.toSet());
        String name = request.name();
        List<SwarmService> services = swarm.get().services();
        boolean isService = services.stream()
                .anyMatch(each ->
                        each.spec().name().equalsIgnoreCase(name) || each.id().equals(name));
        if (!isService && name.length() >= MIN_PREFIX_LENGTH) {
            List<LogSourcesReply> found = tasksStartingWith(name, services, up);
            if (found.size() > 1) {
                throw new BadInput(found.size() + " task IDs start with " + name + ": give more of the ID");
            }
            if (found.size() == 1) {
                return found.getFirst();
            }
        }
        String service = swarm.get().service(request.network(), name).id();
        return new LogSourcesReply(service, false, sources(service, up));
    }

    private List<LogSourcesReply> tasksStartingWith(String prefix, List<SwarmService> services, Set<String> up)
            throws IOException {
        var found = new ArrayList<LogSourcesReply>();
        for (SwarmService service : services) {
            if (service.tasks().isPresent()) {
                sources(service.id(), up).stream()
                        .filter(task -> task.id().startsWith(prefix))
                        .forEach(task -> found.add(new LogSourcesReply(service.id(), true, List.of(task))));
            }
        }
        return found;
    }

    /** The history is read last, so that a task that ends in between is in both lists rather than in neither. */
    private List<Source> sources(String service, Set<String> up) throws IOException {
        List<SwarmTask> current = swarm.get().tasks(null, service);
        var all = new ArrayList<>(swarm.get().taskHistory(null, service).reversed());
        Set<String> finished = all.stream().map(SwarmTask::id).collect(Collectors.toSet());
        current.reversed().stream()
                .filter(task -> !finished.contains(task.id()))
                .forEach(all::add);
        return all.stream()
                .sorted(Comparator.comparingInt(SwarmTask::slot).thenComparing(SwarmTask::name))
                .map(task -> new Source(
                        task.id(), task.name(), task.node(), finished.contains(task.id()), up.contains(task.node())))
                .toList();
    }

    /** A failure of the task's node is part of the reply, so that the client can continue with the other tasks. */
    LogPageReply page(GetLogPage request) {
        LogQuery query = query(request);
        Swarm current = swarm.get();
        try {
            LogPage page = current.logs(request.task(), query);
            return new LogPageReply(
                    page.lines().stream().map(LogHandler::describe).toList(), page.cursor(), page.hasMore(), "", false);
        } catch (IOException | IllegalStateException e) {
            return new LogPageReply(
                    List.of(),
                    query.cursor(),
                    false,
                    String.valueOf(e.getMessage()),
                    e instanceof SocketTimeoutException);
        }
    }

    private static LogQuery query(GetLogPage request) {
        LogQuery query = LogQuery.ALL.maxBytes(PAGE_BYTES).after(Objects.requireNonNullElse(request.cursor(), ""));
        if (request.tail() != null) {
            query = query.tail(request.tail());
        }
        return request.since() == null
                ? query
                : query.since(LogTimes.parse(request.since(), Clock.system(ZoneId.systemDefault())));
    }

    private static LogPageReply.Line describe(LogPage.Line line) {
        return new LogPageReply.Line(
                line.time().equals(Instant.EPOCH) ? "" : LogTimes.format(line.time()),
                line.isError() ? "stderr" : "stdout",
                line.text());
    }

    /**
     * Collects the log output of all tasks. If a task's node does not respond, an error message is returned instead of
     * that task's output.
     */
    OutputReply output(GetTaskOutput request) throws IOException {
        int lines = Objects.requireNonNullElse(request.lines(), MAX_LINES);
        if (lines < 0 || lines > MAX_LINES) {
            throw new BadInput("invalid value " + lines + " for \"lines\": expected 0 to " + MAX_LINES);
        }
        List<SwarmTask> tasks = swarm.get().tasks(request.network(), request.service());
        try (var threads = BlockingThreads.pool("dunlin-task-output", MAX_PARALLEL_FETCHES)) {
            var outputs = new ArrayList<CompletableFuture<OutputReply.Output>>();
            for (SwarmTask task : tasks) {
                String position = request.positions().getOrDefault(task.id(), "");
                outputs.add(CompletableFuture.supplyAsync(
                        () -> fetch(task, position, lines, MAX_OUTPUT_BYTES / tasks.size()), threads));
            }
            return new OutputReply(outputs.stream().map(CompletableFuture::join).toList());
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private OutputReply.Output fetch(SwarmTask task, String position, int lines, int maxBytes) {
        TaskOutput output;
        try {
            output = TaskOutput.read(query -> swarm.get().logs(task.id(), query), position, lines, maxBytes);
        } catch (IOException | IllegalStateException e) {
            output = new TaskOutput("(" + e.getMessage() + ")\n", position);
        }
        // Enforce the size limit here as well, so that a node that ignores the limit cannot exhaust the manager's
        // memory.
        String text = output.text().substring(0, Math.min(output.text().length(), Math.max(maxBytes, MIN_LENGTH)));
        return new OutputReply.Output(task.id(), task.name(), task.node(), text, output.position());
    }
}
