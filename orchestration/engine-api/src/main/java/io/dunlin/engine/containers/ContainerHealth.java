package io.dunlin.engine.containers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.json.DockerTime;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.swarm.HealthReport;
import io.dunlin.swarm.Swarm;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Shows the health of the tasks' containers as if the engine ran their checks, which the node runs itself. It holds a
 * snapshot, so each request needs its own.
 */
public final class ContainerHealth {
    private static final String FILTER = "health";

    private final Map<String, HealthReport> reports;

    public ContainerHealth(EngineHost host) {
        this.reports = host.swarm().map(Swarm::containerHealth).orElse(Map.of());
    }

    /** Returns whether no task on this node has a check, so that the engine's answers are complete. */
    public boolean isEmpty() {
        return reports.isEmpty();
    }

    /** Adds {@code State.Health} to an inspected container. Returns false if the node does not check that container. */
    public boolean addTo(JsonNode container) {
        HealthReport report = reports.get(container.path("Id").asText());
        if (report == null || !(container.path("State") instanceof ObjectNode state)) {
            return false;
        }
        ArrayNode log = state.putObject("Health")
                .put("Status", status(report, state.path("Status").asText()))
                .put("FailingStreak", report.failures())
                .putArray("Log");
        for (HealthReport.Probe probe : report.probes()) {
            // The node keeps only the verdict. These are the codes that Docker's API defines for it.
            int failure = probe.hasRun() ? 1 : -1;
            log.addObject()
                    .put("Start", DockerTime.format(probe.start()))
                    .put("End", DockerTime.format(probe.end()))
                    .put("ExitCode", probe.hasPassed() ? 0 : failure)
                    .put("Output", probe.output());
        }
        return true;
    }

    /** Lists the engine's containers with their health, using the given filters instead of the request's. */
    public JsonNode list(HostEngine engine, Request request, Filters filters) throws IOException {
        JsonNode containers = filters.has(FILTER) && !isEmpty()
                ? refilter(engine, request, filters)
                : fetch(engine, request, filters, "");
        for (JsonNode container : containers) {
            HealthReport report = reports.get(container.path("Id").asText());
            if (report != null && container instanceof ObjectNode summary) {
                addToSummary(summary, report);
            }
        }
        return containers;
    }

    /** The engine still judges the other containers. A limit, which includes stopped ones, must be applied last. */
    private JsonNode refilter(HostEngine engine, Request request, Filters filters) throws IOException {
        int limit = request.query("limit")
                .filter(text -> text.matches("[0-9]{1,9}"))
                .map(Integer::parseInt)
                .orElse(0);
        String unlimited = limit > 0 ? "limit=0&all=1&" : "";
        var selected = new HashSet<JsonNode>();
        fetch(engine, request, filters, unlimited).forEach(container -> selected.add(container.path("Id")));
        ArrayNode result = Json.array();
        for (JsonNode container : fetch(engine, request, filters.with(FILTER, List.of()), unlimited)) {
            HealthReport report = reports.get(container.path("Id").asText());
            boolean matches = report == null
                    ? selected.contains(container.path("Id"))
                    : filters.matches(
                            FILTER, status(report, container.path("State").asText()));
            if (matches && (limit == 0 || result.size() < limit)) {
                result.add(container);
            }
        }
        return result;
    }

    private static JsonNode fetch(HostEngine engine, Request request, Filters filters, String parameters)
            throws IOException {
        // The engine reads the first value of a repeated parameter.
        String target = request.target().path() + "?" + parameters + "filters=" + filters.toQueryValue() + "&"
                + request.target().rawQuery();
        return ApiException.requireSuccess(engine.forward(request, target, null))
                .json();
    }

    private static void addToSummary(ObjectNode container, HealthReport report) {
        String state = container.path("State").asText();
        String status = status(report, state);
        if (state.equals("running")) {
            String text = status.equals("starting") ? "health: starting" : status;
            container.put("Status", container.path("Status").asText() + " (" + text + ")");
        }
        if (container.has("Health")) { // Engines have this field since API 1.52.
            container.putObject("Health").put("Status", status).put("FailingStreak", report.failures());
        }
    }

    /** As in Docker, a container that has stopped or is paused is unhealthy. */
    private static String status(HealthReport report, String state) {
        return state.equals("running") ? report.health().name().toLowerCase(Locale.ROOT) : "unhealthy";
    }
}
