package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.daemon.api.reply.LogPageReply;
import io.dunlin.daemon.api.reply.LogSourcesReply;
import org.jspecify.annotations.Nullable;

/**
 * The requests that read the logs of a swarm's tasks. The client asks for one page at a time, so a slow client holds
 * nothing in the node.
 */
public final class LogRequests {
    private LogRequests() {}

    /**
     * Lists the current and finished tasks whose logs belong to a service, or finds a single task.
     *
     * @param name the name or ID of a service, or else a task ID or a unique prefix of one
     */
    @Operation(name = "log-sources", kind = COMMAND)
    public record ListLogSources(
            @Nullable String network,
            @JsonProperty(required = true) String name) implements Request<LogSourcesReply> {}

    /**
     * Returns a page of a task's log.
     *
     * @param task the task ID
     * @param cursor the cursor of the previous page, or null for the first page
     * @param tail the number of lines before the end at which the first page starts, or null for the oldest line
     * @param since the time of the oldest line to return, as {@code LogTimes} parses it
     */
    @Operation(name = "log-page", kind = COMMAND)
    public record GetLogPage(
            @JsonProperty(required = true) String task,
            @Nullable String cursor,
            @Nullable Integer tail,
            @Nullable String since)
            implements Request<LogPageReply> {}
}
