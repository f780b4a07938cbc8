package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.tasks.logs.LogRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Fetches the logs of current and finished tasks from their nodes. */
record ManagedLogs(ClusterMember member) {
    /** The timeout for a page, for which a container engine may have to scan the whole log. */
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(20);

    LogPage logs(String id, LogQuery query) throws IOException {
        ClusterStore manager = member.requireManager();
        TaskEntry task = find(manager, id);
        var request = new LogRequest(id, query);
        byte[] response = query(manager, task, request.toBytes());
        // The response is empty if the task has not started, or its log is gone.
        return response.length > 0 ? request.page(response) : new LogPage(List.of(), query.cursor(), false);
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

    /** Sends a request to the task's node, and throws {@link SocketTimeoutException} if there is no response. */
    private static byte[] query(ClusterStore manager, TaskEntry task, byte[] request) throws IOException {
        try {
            return manager.queryNode(task.node(), request, PAGE_TIMEOUT);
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
}
