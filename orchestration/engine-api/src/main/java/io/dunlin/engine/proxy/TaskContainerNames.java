package io.dunlin.engine.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.RequestTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Accepts Docker's name for a task's container, SERVICE.SLOT.TASK_ID, which scripts build from the output of {@code
 * docker service ps}. The container's real name is shorter, because it is also a DNS name.
 */
public final class TaskContainerNames {
    /** A global service's task has a node ID instead of a slot. */
    private static final Pattern NAME = Pattern.compile("(.+)\\.(?:[0-9]+|[a-z0-9]{25})\\.([a-z0-9]{25})");

    private static final String NAME_FILTER = "name";

    private TaskContainerNames() {}

    /** Returns the request with the container's ID in place of such a name, or unchanged if there is none. */
    public static Request resolve(Request request, HostEngine engine) throws IOException {
        RequestTarget target = request.target();
        List<String> segments = new ArrayList<>(target.segments());
        if (segments.size() < 2 || !segments.getFirst().equals("containers")) {
            return request;
        }
        Optional<JsonNode> container = find(segments.get(1), request, engine);
        if (container.isEmpty()) {
            return request;
        }
        segments.set(1, container.get().path("Id").asText());
        return request.withTarget(
                new RequestTarget(target.version(), List.copyOf(segments), target.rawQuery(), target.query()));
    }

    /** Returns the filters with the real name in addition to each such name. */
    public static Filters resolve(Filters filters, Request request, HostEngine engine) throws IOException {
        var names = new ArrayList<>(filters.values(NAME_FILTER));
        for (String name : filters.values(NAME_FILTER)) {
            find(name, request, engine)
                    .ifPresent(container -> names.add(container.at("/Names/0").asText() + "$"));
        }
        return filters.with(NAME_FILTER, names);
    }

    private static Optional<JsonNode> find(String text, Request request, HostEngine engine) throws IOException {
        Matcher name = NAME.matcher(text);
        if (!name.matches() || engine.socket().isEmpty()) {
            return Optional.empty();
        }
        List<String> labels =
                List.of("com.docker.swarm.service.name=" + name.group(1), "com.docker.swarm.task.id=" + name.group(2));
        String filters = Filters.parse("").with("label", labels).toQueryValue();
        JsonNode found = ApiException.requireSuccess(
                        engine.get(request.version(), "/containers/json?all=1&filters=" + filters))
                .json();
        return found.size() == 1 ? Optional.of(found.path(0)) : Optional.empty();
    }
}
