package io.dunlin.engine.logs;

import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.logs.LogStream.Selection;
import io.dunlin.engine.services.ServiceLookup;
import io.dunlin.engine.tasks.TaskLookup;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Serves {@code /services/ID/logs} and {@code /tasks/ID/logs}. */
public final class LogRoutes {
    private static final String RAW = "application/vnd.docker.raw-stream";
    private static final String MULTIPLEXED = "application/vnd.docker.multiplexed-stream";

    private final EngineHost host;
    private final InstantSource clock;

    public LogRoutes(EngineHost host, InstantSource clock) {
        this.host = host;
        this.clock = clock;
    }

    public void addTo(Router router) {
        router.add("GET", "/services/{id}/logs", this::ofService);
        router.add("GET", "/tasks/{id}/logs", this::ofTask);
    }

    private Response ofService(Request request) throws IOException {
        LogOptions options = LogOptions.of(request);
        Swarm swarm = host.manager();
        SwarmService service = ServiceLookup.find(swarm, request.parameter("id"));
        var selection = new Selection(service.id(), Optional.empty());
        return stream(request, options, selection, service.tasks(), LogStream.list(swarm, selection));
    }

    private Response ofTask(Request request) throws IOException {
        LogOptions options = LogOptions.of(request);
        SwarmTask task = TaskLookup.find(host.manager(), request.parameter("id"));
        var selection = new Selection(task.serviceId(), Optional.of(task.id()));
        return stream(request, options, selection, Optional.of(task.spec()), List.of(task));
    }

    /** Clients decide from the specification, and not from the content type, whether to expect frames. */
    private Response stream(
            Request request, LogOptions options, Selection selection, Optional<TaskSpec> spec, List<SwarmTask> tasks) {
        boolean isRaw = spec.filter(each -> each.isSet(TaskOption.TTY)).isPresent();
        return Response.stream(
                isRaw || !request.version().atLeast(1, 42) ? RAW : MULTIPLEXED,
                out -> new LogStream(host, clock, selection, options, new LogFrames(out, options, isRaw)).run(tasks));
    }
}
