package io.dunlin.daemon.api;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routes of a control server, keyed by request name. The routes are created lazily, so that the request and handler
 * classes are not loaded at node startup. Thread-safe.
 */
public final class RouteTable {
    private final Supplier<List<Route>> source;
    private @Nullable Map<String, Route> routes; // guarded by this

    /**
     * Creates a route table.
     *
     * @param source supplies the routes, and is called at most once; if two routes have the same name, the later one
     *     wins
     */
    public RouteTable(Supplier<List<Route>> source) {
        this.source = source;
    }

    public static RouteTable of(Route... routes) {
        return new RouteTable(() -> List.of(routes));
    }

    /** Returns a table that merges this table with {@code other}. The routes of {@code other} take precedence. */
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
