package io.dunlin.cli;

import io.dunlin.daemon.api.Route.Handler;
import io.dunlin.daemon.api.reply.LogPageReply;
import io.dunlin.daemon.api.reply.LogSourcesReply;
import io.dunlin.daemon.api.reply.LogSourcesReply.Source;
import io.dunlin.daemon.api.request.LogRequests.GetLogPage;
import io.dunlin.daemon.api.request.LogRequests.ListLogSources;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the logs of a service's tasks, one task after another:
 * <ol>
 *   <li>List the current and finished tasks.
 *   <li>For each task, request a page and print it, until the end of its log. The next page is requested only
 *       after the last has been written, so a slow reader slows the requests down.
 *   <li>To follow the logs, repeat this from each task's cursor. A task that appears later is read from its start.
 * </ol>
 */
final class LogReader {
    static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Handler<ListLogSources, LogSourcesReply> sources;
    private final Handler<GetLogPage, LogPageReply> pages;
    private final Selection selection;
    private final LogPrinter printer;

    /** The progress of each listed task, keyed by task ID. */
    private final Map<String, Progress> progress = new HashMap<>();

    /** The nodes that have not responded. Each would delay every one of its tasks by another timeout. */
    private final Set<String> silentNodes = new HashSet<>();

    /** Whether a task has needed several pages in this round, and so probably has more output already. */
    private boolean isBehind;

    /**
     * The lines to read.
     *
     * @param name a service name or a task ID
     * @param tail the number of last lines of each task, or null for all
     * @param since the time of the oldest line, or null for none
     */
    record Selection(
            @Nullable String network,
            String name,
            @Nullable Integer tail,
            @Nullable String since,
            boolean follows) {}

    private static final class Progress {
        private @Nullable Integer tail;
        private @Nullable String cursor;
        private boolean hasFailed;
        private boolean isDone;
    }

    LogReader(
            Handler<ListLogSources, LogSourcesReply> sources,
            Handler<GetLogPage, LogPageReply> pages,
            Selection selection,
            LogPrinter printer) {
        this.sources = sources;
        this.pages = pages;
        this.selection = selection;
        this.printer = printer;
    }

    /**
     * Prints the logs. Following ends when the thread is interrupted, the output is closed, or a single task has finished.
     *
     * @return false if the log of a current task, or of the single task asked for, could not be read
     */
    boolean read() throws IOException {
        LogSourcesReply first = sources.handle(new ListLogSources(selection.network(), selection.name()));
        first.tasks().forEach(task -> progress(task).tail = selection.tail());
        List<Source> tasks = first.tasks();
        readRound(tasks);
        while (selection.follows() && !printer.isClosed() && !(first.singleTask() && hasFinished(tasks))) {
            if (Thread.currentThread().isInterrupted() || (!isBehind && !ClientCommand.pause(POLL_INTERVAL))) {
                return true;
            }
            tasks = sources.handle(new ListLogSources(null, first.service())).tasks().stream()
                    .filter(task -> !first.singleTask() || progress.containsKey(task.id()))
                    .toList();
            forgetAllBut(tasks);
            readRound(tasks);
        }
        return printer.isClosed()
                || tasks.stream()
                        .noneMatch(task -> progress(task).hasFailed && (first.singleTask() || !task.finished()));
    }

    private static boolean hasFinished(List<Source> tasks) {
        return tasks.stream().allMatch(Source::finished);
    }

    private Progress progress(Source task) {
        return progress.computeIfAbsent(task.id(), _ -> new Progress());
    }

    private void forgetAllBut(List<Source> tasks) throws IOException {
        Set<String> listed = tasks.stream().map(Source::id).collect(Collectors.toSet());
        for (String task : List.copyOf(progress.keySet())) {
            if (!listed.contains(task)) {
                printer.finish(task);
                progress.remove(task);
            }
        }
    }

    private void readRound(List<Source> tasks) throws IOException {
        isBehind = false;
        tasks.stream().filter(Source::nodeUp).map(Source::node).forEach(silentNodes::remove);
        for (Source task : tasks) {
            Progress state = progress(task);
            if (state.isDone || printer.isClosed()) {
                continue;
            }
            String failure = catchUp(task, state);
            if (!failure.isEmpty() && !state.hasFailed) {
                printer.warn(task, failure);
            }
            state.hasFailed = !failure.isEmpty();
            state.isDone = task.finished() && failure.isEmpty();
            if (state.isDone || !selection.follows()) {
                printer.finish(task.id());
            }
        }
    }

    /** Prints a task's unread lines. Returns the reason if that fails, and otherwise an empty string. */
    private String catchUp(Source task, Progress state) throws IOException {
        if (silentNodes.contains(task.node()) || (task.finished() && !task.nodeUp())) {
            return "node " + task.node() + (task.nodeUp() ? " did not respond in time" : " is down");
        }
        while (true) {
            LogPageReply page = pages.handle(new GetLogPage(task.id(), state.cursor, state.tail, selection.since()));
            if (page.timedOut()) {
                silentNodes.add(task.node());
            }
            if (!page.failure().isEmpty()) {
                return page.failure();
            }
            printer.print(task, page.lines());
            state.tail = null; // If the task has no log yet, all of its future lines are new.
            state.cursor = page.cursor();
            if (!page.more() || printer.isClosed()) {
                return "";
            }
            isBehind = true;
        }
    }
}
