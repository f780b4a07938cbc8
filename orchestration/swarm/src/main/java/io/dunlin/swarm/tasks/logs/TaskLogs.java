package io.dunlin.swarm.tasks.logs;

import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Serves the managers' queries for the logs of this node's tasks. The response to a {@link LogRequest} is empty if no
 * runner has a log of the task. Thread-safe.
 *
 * @param runners supplies the runners to ask, in order
 */
public record TaskLogs(Supplier<List<TaskRunner>> runners) implements UnaryOperator<byte[]> {
    private static final String FAILURE = "cannot read the task's output: ";

    /** Task IDs are checked because runners use them in file names and URLs. */
    private static final String TASK_ID = "[\\w-]{1,128}";

    @Override
    public byte[] apply(byte[] request) {
        try {
            return page(LogRequest.read(request));
        } catch (IOException | RuntimeException e) {
            return LogRequest.failure(FAILURE + FailureLog.describe(e));
        }
    }

    /**
     * Returns the encoded page. Each line adds a header to its text, so a page of very short lines can exceed the size of
     * a response. It is then read again with a lower limit.
     */
    private byte[] page(LogRequest request) throws IOException {
        LogQuery query = request.query();
        for (int maxBytes = Math.min(query.maxBytes(), LogRequest.MAX_PAGE_BYTES); maxBytes > 0; maxBytes /= 4) {
            Optional<LogPage> page = read(checked(request.task()), query.maxBytes(maxBytes));
            byte[] response = page.map(LogRequest::response).orElse(new byte[0]);
            if (response.length <= request.maxResponseBytes()) {
                return response;
            }
        }
        throw new IOException("the runner does not honor the page size of " + query.maxBytes() + " bytes");
    }

    /** Returns the first runner's page. A runner that fails does not hide the logs of the others. */
    private Optional<LogPage> read(String task, LogQuery query) throws IOException {
        IOException failure = null;
        for (TaskRunner runner : runners.get()) {
            try {
                Optional<LogPage> page = runner.logs(task, query);
                if (page.isPresent()) {
                    return page;
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.empty();
    }

    private static String checked(String task) {
        if (!task.matches(TASK_ID)) {
            throw new IllegalArgumentException("invalid task ID: expected letters and digits");
        }
        return task;
    }
}
