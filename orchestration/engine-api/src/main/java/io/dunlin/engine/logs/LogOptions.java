package io.dunlin.engine.logs;

import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.json.DockerTime;
import io.dunlin.swarm.LogQuery;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The query parameters of a request for logs.
 *
 * @param tail the number of last lines of each task; empty for all
 * @param details whether each line names its node, service and task
 */
record LogOptions(
        boolean stdout,
        boolean stderr,
        boolean follow,
        boolean timestamps,
        boolean details,
        OptionalInt tail,
        Optional<Instant> since) {
    private static final int PAGE_BYTES = 128 << 10;

    static LogOptions of(Request request) {
        if (!request.flag("stdout") && !request.flag("stderr")) {
            throw ApiException.badRequest("no stream is selected: set stdout=1, stderr=1 or both");
        }
        return new LogOptions(
                request.flag("stdout"),
                request.flag("stderr"),
                request.flag("follow"),
                request.flag("timestamps"),
                request.flag("details"),
                tail(request.query("tail").orElse("all")),
                request.query("since").map(DockerTime::parseUnix).filter(Instant.EPOCH::isBefore));
    }

    /** A negative number selects all lines, as in a container's log. Docker refuses it for a service. */
    private static OptionalInt tail(String text) {
        if (text.matches("all|-[1-9][0-9]*")) {
            return OptionalInt.empty();
        }
        if (!text.matches("\\+?[0-9]{1,18}")) {
            throw ApiException.badRequest("invalid tail \"" + text + "\": expected a number of lines, or all");
        }
        return OptionalInt.of(Math.clamp(Long.parseLong(text), 0, Integer.MAX_VALUE));
    }

    /** Returns the query for a task whose whole log is of interest, because it has started after the request. */
    LogQuery fromStart() {
        LogQuery query = LogQuery.ALL.maxBytes(PAGE_BYTES);
        return since.map(query::since).orElse(query);
    }

    /** Returns the query for the first page of a task that existed at the time of the request. */
    LogQuery fromTail() {
        return tail.isPresent() ? fromStart().tail(tail.getAsInt()) : fromStart();
    }
}
