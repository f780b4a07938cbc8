package io.dunlin.engine.events;

import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.json.DockerTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The events that a client has asked for. */
record EventSelection(Optional<Instant> since, Optional<Instant> until, Filters filters) {
    /** The types of which only the swarm has events. Each is also a filter, which Podman would refuse. */
    private static final List<String> SWARM_TYPES = List.of("service", "node", "secret", "config");

    /** The other filters that match the start of an object's ID or name. As in Docker, its type does not matter. */
    private static final List<String> ENGINE_TYPES = List.of("network", "container", "volume", "plugin", "daemon");

    private static final List<String> OTHER_FILTERS = List.of("type", "event", "scope", "label", "image");

    static EventSelection of(Request request) {
        Optional<Instant> since = time(request, "since");
        Optional<Instant> until = time(request, "until");
        if (since.isPresent() && until.isPresent() && since.get().isAfter(until.get())) {
            throw ApiException.badRequest("since (" + since.get() + ") must not be after until (" + until.get() + ")");
        }
        // Docker ignores an unknown filter. It is removed, because Podman would refuse it.
        Filters filters = request.anyFilters();
        for (String key : filters.keys()) {
            if (Stream.of(SWARM_TYPES, ENGINE_TYPES, OTHER_FILTERS).noneMatch(known -> known.contains(key))) {
                filters = filters.with(key, List.of());
            }
        }
        return new EventSelection(since, until, filters);
    }

    private static Optional<Instant> time(Request request, String name) {
        return request.query(name).map(DockerTime::parseUnix);
    }

    /** Returns whether past events are selected too. As in Docker, either time has that effect. */
    boolean includesPast() {
        return since.isPresent() || until.isPresent();
    }

    /** Returns whether any event of the host's engine can match. */
    boolean includesEngine() {
        return filters.matches("scope", Event.LOCAL) && filters.matchesAny("type", type -> !SWARM_TYPES.contains(type));
    }

    /** Returns the filters that the host's engine applies. */
    Filters engineFilters() {
        Filters remaining = filters.with("scope", List.of());
        for (String type : SWARM_TYPES) {
            remaining = remaining.with(type, List.of());
        }
        return remaining;
    }

    /** Applies the times, and the filters that {@link #engineFilters} leaves out. */
    boolean matchesFiltered(Event event) {
        return since.filter(event.time()::isBefore).isEmpty()
                && until.filter(event.time()::isAfter).isEmpty()
                && filters.matches("scope", event.scope())
                && matchesObject(SWARM_TYPES, event);
    }

    /** Applies the times and all filters. */
    boolean matches(Event event) {
        return matchesFiltered(event)
                && filters.matches("type", event.type())
                && filters.matches("event", event.action())
                && filters.matches("image", event.id())
                && filters.matchesLabels("label", event.attributes())
                && matchesObject(ENGINE_TYPES, event);
    }

    private boolean matchesObject(List<String> keys, Event event) {
        return keys.stream()
                .allMatch(key -> filters.matchesPrefix(key, event.id()) || filters.matchesPrefix(key, event.name()));
    }
}
