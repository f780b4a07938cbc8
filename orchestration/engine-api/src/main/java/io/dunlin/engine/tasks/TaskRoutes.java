package io.dunlin.engine.tasks;

import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.services.ServiceLookup;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Serves {@code /tasks} and {@code /tasks/ID}. */
public final class TaskRoutes {
    private static final String UP_TO_DATE = "_up-to-date";

    /** The number of tasks above which an answer is streamed. */
    private static final int MAX_BUFFERED = 200;

    private final EngineHost host;

    public TaskRoutes(EngineHost host) {
        this.host = host;
    }

    public void addTo(Router router) {
        router.add("GET", "/tasks", this::list);
        router.add("GET", "/tasks/{id}", this::inspect);
    }

    private Response list(Request request) throws IOException {
        Filters filters =
                request.filters("id", "name", "label", "service", "node", "desired-state", "runtime", UP_TO_DATE);
        Swarm swarm = host.manager();
        List<SwarmTask> tasks = new ArrayList<>();
        Inventory inventory;
        if (filters.has("service")) {
            var services = new ArrayList<SwarmService>();
            for (String service : filters.values("service")) {
                services.add(ServiceLookup.find(swarm, service));
            }
            inventory = Inventory.read(swarm, services);
            for (String id : inventory.services().keySet()) {
                tasks.addAll(swarm.allTasks(id));
            }
        } else {
            tasks.addAll(
                    swarm.allTasks()); // They are read first, so that a new service is not taken for a removed one.
            inventory = Inventory.read(swarm, swarm.services());
        }
        List<SwarmTask> selected = (filters.has(UP_TO_DATE) ? current(tasks, inventory) : tasks)
                .stream()
                        .filter(new TaskFilter(filters, inventory))
                        .sorted(Comparator.comparing(SwarmTask::serviceId))
                        .toList();
        var json = new TaskJson(swarm, inventory);
        if (selected.size() <= MAX_BUFFERED) {
            return Response.json(
                    200, Json.array().addAll(selected.stream().map(json::render).toList()));
        }
        return Response.stream("application/json", out -> write(selected, json, out));
    }

    private static List<SwarmTask> current(List<SwarmTask> tasks, Inventory inventory) {
        Map<String, List<SwarmTask>> byService = tasks.stream().collect(Collectors.groupingBy(SwarmTask::serviceId));
        return inventory.services().values().stream()
                .filter(service -> service.tasks().isPresent())
                .flatMap(service -> new CurrentTasks(service, inventory)
                        .select(byService.getOrDefault(service.id(), List.of())).stream())
                .toList();
    }

    /** Writes one task at a time, because the answer for a large swarm has tens of megabytes. */
    private static void write(List<SwarmTask> tasks, TaskJson json, OutputStream out) throws IOException {
        char separator = '[';
        for (SwarmTask task : tasks) {
            byte[] line = Json.line(json.render(task));
            out.write(separator);
            out.write(line, 0, line.length - 1);
            separator = ',';
        }
        out.write(']');
        out.write('\n');
    }

    private Response inspect(Request request) throws IOException {
        Swarm swarm = host.manager();
        SwarmTask task = TaskLookup.find(swarm, request.parameter("id"));
        return Response.json(200, new TaskJson(swarm, Inventory.read(swarm, serviceOf(swarm, task))).render(task));
    }

    private static List<SwarmService> serviceOf(Swarm swarm, SwarmTask task) throws IOException {
        try {
            return List.of(swarm.service(null, task.serviceId()));
        } catch (SwarmException e) {
            if (e.reason() != SwarmException.Reason.NOT_FOUND) {
                throw e;
            }
            return List.of(); // The task of a removed service is still stopping.
        }
    }
}
