package io.dunlin.engine.events;

import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.proxy.HostEngine;
import java.time.InstantSource;

/** Serves {@code /events}. */
public final class EventRoutes {
    private final EventStream.Sources sources;

    public EventRoutes(EngineHost host, HostEngine engine, SwarmFollower follower, InstantSource clock) {
        this.sources = new EventStream.Sources(follower.events(), engine, clock, host.log());
    }

    public void addTo(Router router) {
        router.add("GET", "/events", this::events);
    }

    private Response events(Request request) {
        var stream = new EventStream(sources, request.version(), EventSelection.of(request));
        return Response.stream("application/json", stream::writeTo);
    }
}
