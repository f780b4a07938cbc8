package io.dunlin.engine.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.RequestTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Accepts Docker's name for a task's container, SERVICE.SLOT.TASK_ID, which scripts build from the output of {@code
 * docker service ps}. The container's real name is shorter, because it is also a DNS name.
 */
public final class TaskContainerNames {
    /** A global service's task has a node ID instead of a slot. */
    private static final Pattern NAME = Pattern.compile("(.+)\\.(?:[0-9]+|[a-z0-9]{25})\\.([a-z0-9]{25})");

    private TaskContainerNames() {}

    /** Returns the request with the container's ID in place of such a name, or unchanged if there is none. */
    public static Request resolve(Request request, HostEngine engine) throws IOException {
        RequestTarget target = request.target();
        List<String> segments = new ArrayList<>(target.segments());
        if (segments.size() < 2 || !segments.getFirst().equals("containers")) {
            return request;
        }
        Matcher name = NAME.matcher(segments.get(1));
        if (!name.matches() || engine.socket().isEmpty()) {
            return request;
        }
        List<String> labels =
                List.of("com.docker.swarm.service.name=" + name.group(1), "com.docker.swarm.task.id=" + name.group(2));
        String filters = Filters.parse("").with("label", labels).toQueryValue();
        JsonNode found = engine.get(request.version(), "/containers/json?all=1&filters=" + filters)
                .orThrow()
                .json();
        if (found.size() != 1) {
            return request;
        }
        segments.set(1, found.path(0).path("Id").asText());
        return request.withTarget(
                new RequestTarget(target.version(), List.copyOf(segments), target.rawQuery(), target.query()));
    }
}
