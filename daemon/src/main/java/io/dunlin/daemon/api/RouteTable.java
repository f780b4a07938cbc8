package io.dunlin.daemon.api;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes of a control server, by name. They are created on first use, so that starting a node loads no request or handler class. Thread-safe. */
public final class RouteTable {
    private final Supplier<List<Route>> source;
    private @Nullable Map<String, Route> routes; // guarded by this

    /**
     * Creates a table.
     *
     * @param source called at most once; of two routes with the same name, the later one is used
     */
    public RouteTable(Supplier<List<Route>> source) {
        this.source = source;
    }

    public static RouteTable of(Route... routes) {
        return new RouteTable(() -> List.of(routes));
    }

    /** Returns a table with the routes of both, in which those of {@code other} take precedence. */
    public RouteTable and(RouteTable other) {
        return new RouteTable(
                () -> Stream.concat(all().stream(), other.all().stream()).toList());
    }

    public Optional<Route> find(String name) {
        return Optional.ofNullable(byName().get(name));
    }

    public List<Route> all() {
        return List.copyOf(byName().values());
    }

    private synchronized Map<String, Route> byName() {
        if (routes == null) {
            var created = new LinkedHashMap<String, Route>();
            source.get().forEach(route -> created.put(route.name(), route));
            routes = created;
        }
        return routes;
    }
}
