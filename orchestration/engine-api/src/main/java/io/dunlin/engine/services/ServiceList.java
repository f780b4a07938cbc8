package io.dunlin.engine.services;

import io.dunlin.engine.json.Json;
import io.dunlin.engine.spec.SpecWriter;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.SwarmService;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Serializes the list of services, which proxies poll. Rendering a service takes far longer than reading it, so the
 * text of each is cached. Services that do not fit in the cache are rendered for each request. Thread-safe.
 */
final class ServiceList {
    /** The maximum size of the cache, in bytes. It is enough for about 3,000 ordinary services. */
    private static final int MAX_SIZE = 4 << 20;

    private final Map<String, Entry> entries = new HashMap<>(); // guarded by this
    private long size; // guarded by this

    /** A service's JSON object without its closing brace, and the state that it was rendered from. */
    @SuppressWarnings("ArrayRecordComponent") // entries are never compared
    private record Entry(List<Object> state, byte[] text) {}

    /**
     * Returns the JSON array of the services that pass a filter.
     *
     * @param services all services of the swarm; any others are removed from the cache
     * @param hasStatus whether to add the task counts
     */
    synchronized byte[] serialize(
            List<SwarmService> services, Predicate<SwarmService> filter, SpecWriter writer, boolean hasStatus) {
        entries.keySet().retainAll(services.stream().map(SwarmService::id).collect(Collectors.toSet()));
        size = entries.values().stream().mapToLong(entry -> entry.text().length).sum();

        var out = new ByteArrayOutputStream();
        out.write('[');
        for (SwarmService service : services) {
            if (filter.test(service)) {
                if (out.size() > 1) {
                    out.write(',');
                }
                out.writeBytes(text(service, writer));
                if (hasStatus) {
                    out.writeBytes(status(service).getBytes(StandardCharsets.US_ASCII));
                }
                out.write('}');
            }
        }
        out.write(']');
        out.write('\n');
        return out.toByteArray();
    }

    private byte[] text(SwarmService service, SpecWriter writer) {
        // The revision covers all changes that users make to the service. The managers change the rest by themselves,
        // and drop a previous definition when something that it uses is removed.
        List<Object> state = List.of(
                service.revision(),
                service.update(),
                service.tasksChanged(),
                service.networks(),
                service.published(),
                service.previous().isPresent());
        Entry cached = entries.get(service.id());
        if (cached != null && cached.state().equals(state)) {
            return cached.text();
        }
        entries.remove(service.id());
        size -= cached == null ? 0 : cached.text().length;
        byte[] line = Json.line(ServiceJson.render(service, writer, false));
        byte[] text = Arrays.copyOf(line, line.length - "}\n".length());
        if (size + text.length <= MAX_SIZE) {
            entries.put(service.id(), new Entry(state, text));
            size += text.length;
        }
        return text;
    }

    /** Returns the field with the task counts. For a job, Docker reports how many tasks should run at a time. */
    private static String status(SwarmService service) {
        Replicas replicas = service.replicas();
        int desired = switch (replicas.mode()) {
            case REPLICATED, GLOBAL -> service.desired();
            case REPLICATED_JOB -> replicas.maxConcurrent() == 0 ? replicas.count() : replicas.maxConcurrent();
            case GLOBAL_JOB -> Math.max(0, service.desired() - service.completed());
        };
        return ",\"ServiceStatus\":{\"RunningTasks\":" + service.running() + ",\"DesiredTasks\":" + desired
                + ",\"CompletedTasks\":" + service.completed() + "}";
    }
}
