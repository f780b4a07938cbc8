package io.dunlin.engine.events;

import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.proxy.HostEngine;
import java.io.Closeable;
import java.time.InstantSource;

/** Serves {@code /events}. It records the swarm's events from {@link #addTo} until it is closed. */
public final class EventRoutes implements Closeable {
    private final EngineHost host;
    private final EventStream.Sources sources;
    private final SwarmFollower follower;

    public EventRoutes(EngineHost host, HostEngine engine, InstantSource clock) {
        this.host = host;
        this.sources = new EventStream.Sources(new SwarmEvents(), engine, clock, host::log);
        this.follower = new SwarmFollower(host, clock, sources.swarm());
    }

    public void addTo(Router router) {
        host.onSwarmChange(follower::refresh);
        follower.refresh();
        router.add("GET", "/events", this::events);
    }

    private Response events(Request request) {
        var stream = new EventStream(sources, request.version(), EventSelection.of(request));
        return Response.stream("application/json", stream::writeTo);
    }

    @Override
    public void close() {
        follower.close();
    }
}
