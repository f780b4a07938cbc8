package io.dunlin.engine.logs;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.logs.TaskLog.Failure;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Sends one client the logs of a service or task:
 * <ol>
 *   <li>List the current and finished tasks.
 *   <li>Read the logs of several nodes at a time, so that a node that does not respond delays only its own tasks. Each
 *       reader holds one page, which bounds the memory that a slow client costs.
 *   <li>To follow the logs, repeat this twice a second, until the task has finished or the service has been removed.
 *   <li>If a log could not be read, end with an error frame, as Docker does. That frame makes a client stop reading, so a
 *       client that follows is told at once on the task's standard error instead.
 * </ol>
 */
final class LogStream {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int MAX_READERS = 16;

    private final EngineHost host;
    private final InstantSource clock;
    private final Selection selection;
    private final LogOptions options;
    private final LogFrames out;

    /** Completes exceptionally when a reader has thrown an exception, usually because the client has gone. */
    private final CompletableFuture<Void> aborted = new CompletableFuture<>();

    private final Map<String, TaskLog> logsByTask = new LinkedHashMap<>();
    private final Map<String, Future<?>> readersByNode = new HashMap<>();

    /**
     * The tasks whose logs are read.
     *
     * @param task the ID of the only task, or empty for all tasks of the service
     */
    record Selection(String service, Optional<String> task) {}

    private record Source(SwarmTask task, TaskLog log) {}

    LogStream(EngineHost host, InstantSource clock, Selection selection, LogOptions options, LogFrames out) {
        this.host = host;
        this.clock = clock;
        this.selection = selection;
        this.options = options;
        this.out = out;
    }

    /**
     * Writes the logs.
     *
     * @param initial the selected tasks at the time of the request
     */
    void run(List<SwarmTask> initial) throws IOException, InterruptedException {
        initial.stream()
                .filter(task -> !task.isPending())
                .forEach(task -> logsByTask.put(task.id(), new TaskLog(task, options, false)));
        Optional<String> error;
        try (ExecutorService readers = Executors.newFixedThreadPool(
                MAX_READERS,
                BlockingThreads.builder().name("dunlin-engine-logs").factory())) {
            try {
                error = read(initial, readers);
            } finally {
                readers.shutdownNow();
            }
        }
        for (TaskLog log : logsByTask.values()) {
            log.finish(out);
        }
        if (error.isPresent()) {
            out.fail(error.get());
        }
    }

    /** Returns the error for the last frame, if any. */
    private Optional<String> read(List<SwarmTask> initial, ExecutorService readers)
            throws IOException, InterruptedException {
        List<SwarmTask> tasks = initial;
        for (boolean isFirst = true; ; isFirst = false) {
            boolean isLast;
            try {
                Swarm swarm = host.manager();
                tasks = isFirst ? tasks : list(swarm, selection);
                isLast = !options.follow() || hasEnded(swarm, tasks);
                if (isLast) {
                    awaitReaders();
                }
                startReaders(swarm, tasks, readers);
            } catch (IOException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
            if (isLast) {
                awaitReaders();
                pause(Duration.ZERO);
                return failures();
            }
            pause(POLL_INTERVAL);
        }
    }

    static List<SwarmTask> list(Swarm swarm, Selection selection) throws IOException {
        return swarm.allTasks(selection.service()).stream()
                .filter(task -> selection.task().map(task.id()::equals).orElse(true))
                .toList();
    }

    private boolean hasEnded(Swarm swarm, List<SwarmTask> tasks) throws IOException {
        if (selection.task().isPresent()) {
            return tasks.stream().allMatch(task -> task.result().isPresent());
        }
        try {
            if (tasks.isEmpty()) {
                var _ = swarm.service(null, selection.service());
            }
            return false;
        } catch (SwarmException _) {
            return true; // The service has been removed.
        }
    }

    private void startReaders(Swarm swarm, List<SwarmTask> tasks, ExecutorService readers) throws IOException {
        Set<String> up = swarm.members().stream()
                .filter(SwarmMember::isUp)
                .map(SwarmMember::id)
                .collect(Collectors.toSet());
        readersByNode.values().removeIf(Future::isDone);
        finishAllBut(tasks);
        Map<String, List<Source>> byNode = tasks.stream()
                .filter(task -> !task.isPending() && !readersByNode.containsKey(task.nodeId()))
                .sorted(Comparator.comparing(task -> task.revision().created()))
                .map(task ->
                        new Source(task, logsByTask.computeIfAbsent(task.id(), _ -> new TaskLog(task, options, true))))
                .filter(source -> !source.log().isDone())
                .collect(Collectors.groupingBy(source -> source.task().nodeId()));
        byNode.forEach((node, sources) ->
                readersByNode.put(node, readers.submit(() -> readNode(swarm, sources, up.contains(node)))));
    }

    /** Finishes and forgets the logs of the tasks that have left the history, unless a reader may still use them. */
    private void finishAllBut(List<SwarmTask> tasks) throws IOException {
        Set<String> listed = tasks.stream().map(SwarmTask::id).collect(Collectors.toSet());
        for (var entries = logsByTask.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<String, TaskLog> entry = entries.next();
            if (!listed.contains(entry.getKey())
                    && !readersByNode.containsKey(entry.getValue().nodeId())) {
                entry.getValue().finish(out);
                entries.remove();
            }
        }
    }

    private void readNode(Swarm swarm, List<Source> sources, boolean isUp) {
        try {
            boolean isAvailable = isUp;
            for (Source source : sources) {
                TaskLog log = source.log();
                boolean hadFailed = log.failure().isPresent();
                if (isAvailable) {
                    log.catchUp(swarm, source.task(), out);
                    isAvailable = log.failure().filter(Failure::isOfNode).isEmpty();
                } else {
                    log.fail(Failure.unavailable(source.task()));
                }
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
                if (options.follow() && !hadFailed && log.failure().isPresent()) {
                    warn(source.task(), log.failure().get());
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            aborted.completeExceptionally(e);
        }
    }

    private void warn(SwarmTask task, Failure failure) throws IOException {
        String text = "(this log is incomplete: " + failure.reason() + ")\n";
        out.write(task, List.of(new LogPage.Line(clock.instant(), true, text)));
    }

    private void awaitReaders() throws InterruptedException {
        for (Future<?> reader : readersByNode.values()) {
            try {
                reader.get();
            } catch (ExecutionException e) {
                aborted.completeExceptionally(e.getCause());
            }
        }
    }

    /** Waits, and throws what a reader has thrown. */
    private void pause(Duration time) throws IOException, InterruptedException {
        try {
            aborted.get(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            // All readers are well.
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException("cannot read a log", e.getCause());
        }
    }

    private Optional<String> failures() {
        String reasons = logsByTask.values().stream()
                .flatMap(log -> log.failure().stream())
                .map(Failure::reason)
                .distinct()
                .collect(Collectors.joining(", "));
        return reasons.isEmpty() ? Optional.empty() : Optional.of("incomplete log stream: " + reasons);
    }
}
