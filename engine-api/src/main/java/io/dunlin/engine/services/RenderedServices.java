package io.dunlin.engine.services;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.spec.SpecWriter;
import io.dunlin.swarm.SwarmService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Caches the entries of the service list, which proxies poll. Rendering a specification takes far longer than reading
 * the service. Services that do not fit in the cache are rendered for each request. Thread-safe.
 */
final class RenderedServices {
    /** The maximum total size, in characters. It is enough for about 2,000 ordinary services. */
    private static final int MAX_SIZE = 4 << 20;

    /** The approximate size of an entry without its specifications. */
    private static final int ENTRY_SIZE = 1000;

    private final Map<String, Entry> entries = new HashMap<>(); // guarded by this
    private long size; // guarded by this

    private record Entry(List<Object> state, ObjectNode json, int size) {}

    /** Forgets all services but the given ones. */
    synchronized void retain(List<SwarmService> services) {
        entries.keySet().retainAll(services.stream().map(SwarmService::id).collect(Collectors.toSet()));
        size = entries.values().stream().mapToLong(Entry::size).sum();
    }

    /** Returns the service's JSON object, which is only fit to be serialized. The caller may add fields to it. */
    synchronized ObjectNode get(SwarmService service, SpecWriter writer) {
        // The revision covers all changes by users. The rest is what the managers change by themselves.
        List<Object> state = List.of(
                service.revision(), service.update(), service.tasksChanged(), service.networks(), service.published());
        Entry entry = entries.get(service.id());
        if (entry == null || !entry.state().equals(state)) {
            size -= entry == null ? 0 : entry.size();
            entries.remove(service.id());
            entry = render(service, writer, state);
            if (size + entry.size() <= MAX_SIZE) {
                entries.put(service.id(), entry);
                size += entry.size();
            }
        }
        return Json.object().setAll(entry.json());
    }

    /** Keeps the specifications as text, which is smaller than a tree and quicker to send. */
    private static Entry render(SwarmService service, SpecWriter writer, List<Object> state) {
        ObjectNode json = ServiceJson.render(service, writer, false);
        int size = ENTRY_SIZE;
        for (String field : List.of("Spec", "PreviousSpec", "Endpoint")) {
            if (json.has(field)) {
                String text = json.get(field).toString();
                json.putRawValue(field, new RawValue(text));
                size += text.length();
            }
        }
        return new Entry(state, json, size);
    }
}
