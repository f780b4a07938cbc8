package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.TaskOutput;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.logs.LogRequest;
import io.dunlin.swarm.tasks.logs.OutputRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Fetches the logs of current and finished tasks from their nodes. A node of version 0.2.0, or a runner that implements
 * only {@code TaskRunner.output}, provides plain text, which is converted to lines without timestamps.
 */
record ManagedLogs(ClusterMember member) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The timeout for a page, for which a container engine may have to scan the whole log. */
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(20);

    /** Marks a cursor that holds the position of a {@link TaskOutput}. */
    private static final String PLAIN_CURSOR = "output:";

    /** The number of lines to request as plain text if the query has no limit. */
    private static final int MAX_PLAIN_LINES = 10_000;

    LogPage logs(String id, LogQuery query) throws IOException {
        ClusterStore manager = member.requireManager();
        TaskEntry task = find(manager, id);
        if (query.cursor().startsWith(PLAIN_CURSOR)) {
            return plainPage(manager, task, query.cursor().substring(PLAIN_CURSOR.length()), query);
        }
        var request = new LogRequest(id, query);
        byte[] response = query(manager, task, request.toBytes(), PAGE_TIMEOUT);
        boolean isOldNode = LogRequest.isJson(response);
        if (response.length > 0 && !isOldNode) {
            return request.page(response);
        }
        boolean isProgram = TaskCodec.tryRead(task.run())
                .filter(spec -> spec.kind().equals(TaskSpec.PROGRAM))
                .isPresent();
        if (!query.cursor().isEmpty() || (isProgram && !isOldNode)) {
            return new LogPage(List.of(), query.cursor(), false); // The task has not started, or its log is gone.
        }
        // In version 0.2.0, the position in a program's output is a byte offset, so the whole output can be read.
        return plainPage(manager, task, isProgram && query.tail().isEmpty() ? "0" : "", query);
    }

    TaskOutput output(String id, String position, int lines, int maxBytes) throws IOException {
        ClusterStore manager = member.requireManager();
        return output(manager, find(manager, id), position, lines, maxBytes);
    }

    private static TaskEntry find(ClusterStore manager, String id) throws IOException {
        return manager.read(state -> find(state, id))
                .orElseThrow(() -> Rejections.notFound("task " + id + " no longer exists"));
    }

    private static Optional<TaskEntry> find(ClusterState state, String id) {
        return Stream.concat(state.tasks().stream(), state.history().stream())
                .filter(task -> task.id().equals(id))
                .findFirst();
    }

    private static TaskOutput output(ClusterStore manager, TaskEntry task, String position, int lines, int maxBytes)
            throws IOException {
        byte[] request = new OutputRequest(task.id(), position, lines, maxBytes).toBytes();
        return OutputRequest.response(query(manager, task, request, TIMEOUT));
    }

    /** Sends a request to the task's node, and throws {@link SocketTimeoutException} if there is no response. */
    private static byte[] query(ClusterStore manager, TaskEntry task, byte[] request, Duration limit)
            throws IOException {
        try {
            return manager.queryNode(task.node(), request, limit);
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            String node = manager.read(state -> state.node(task.node()).map(state.nodeNames()::displayName))
                    .orElse(task.node());
            var timeout = new SocketTimeoutException("node " + node + " did not respond in time");
            timeout.initCause(e);
            throw timeout;
        }
    }

    private static LogPage plainPage(ClusterStore manager, TaskEntry task, String position, LogQuery query)
            throws IOException {
        TaskOutput output = output(manager, task, position, query.tail().orElse(MAX_PLAIN_LINES), query.maxBytes());
        String text = output.text();
        if (output.position().isEmpty() && text.startsWith("(") && text.endsWith(")\n")) {
            throw new IOException(text.substring(1, text.length() - 2)); // This is how the node reports a failure.
        }
        List<LogPage.Line> lines = Stream.of(text.split("(?<=\n)", -1))
                .filter(line -> !line.isEmpty())
                .map(line -> new LogPage.Line(Instant.EPOCH, false, line))
                .toList();
        if (output.position().isEmpty()) {
            return new LogPage(lines, query.cursor(), false);
        }
        boolean hasMore = !position.isEmpty() && !lines.isEmpty() && !position.equals(output.position());
        return new LogPage(lines, PLAIN_CURSOR + output.position(), hasMore);
    }
}
