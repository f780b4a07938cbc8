package io.dunlin.engine.http;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Finds the handler of a request. Thread-safe.
 *
 * <p>A request without a route is passed to the host's engine, unless it is about the swarm: the engine may belong to
 * a Docker swarm of its own, which must not be read or changed through this socket.
 */
public final class Router implements Handler {
    private final List<Route> routes = new CopyOnWriteArrayList<>();

    private record Route(String method, List<String> pattern, Handler handler) {
        long parameterCount() {
            return pattern.stream().filter(segment -> segment.startsWith("{")).count();
        }

        Optional<Map<String, String>> match(List<String> path) {
            Map<String, String> parameters = new HashMap<>();
            for (int i = 0; i < pattern.size(); i++) {
                String segment = pattern.get(i);
                if (i == path.size()) {
                    return Optional.empty();
                } else if (segment.endsWith("...}")) {
                    int end = path.size() - (pattern.size() - i - 1);
                    if (end <= i || !path.subList(end, path.size()).equals(pattern.subList(i + 1, pattern.size()))) {
                        return Optional.empty();
                    }
                    parameters.put(segment.substring(1, segment.length() - 4), String.join("/", path.subList(i, end)));
                    return Optional.of(parameters);
                } else if (segment.startsWith("{")) {
                    parameters.put(segment.substring(1, segment.length() - 1), path.get(i));
                } else if (!segment.equals(path.get(i))) {
                    return Optional.empty();
                }
            }
            return path.size() == pattern.size() ? Optional.of(parameters) : Optional.empty();
        }
    }

    /**
     * Adds a route. If several match, the one with the fewest parameters is used.
     *
     * @param pattern a path without the version, in which {@code {name}} matches one segment, and {@code {name...}},
     *     which must be the last parameter, matches one or more
     */
    public Router add(String method, String pattern, Handler handler) {
        routes.add(new Route(method, List.of(pattern.substring(1).split("/", -1)), handler));
        routes.sort(Comparator.comparingLong(Route::parameterCount));
        return this;
    }

    @Override
    public Response handle(Request request) throws IOException {
        for (Route route : routes) {
            if (route.method().equals(request.method())) {
                Optional<Map<String, String>> parameters =
                        route.match(request.target().segments());
                if (parameters.isPresent()) {
                    return route.handler().handle(request.withParameters(parameters.get()));
                }
            }
        }
        if (request.target().isAboutSwarm()) {
            throw ApiException.notFound("page not found");
        }
        return Response.PASS;
    }
}
