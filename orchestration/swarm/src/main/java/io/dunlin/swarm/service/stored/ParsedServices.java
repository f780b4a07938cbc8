package io.dunlin.swarm.service.stored;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.swarm.TaskSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Keeps services and task specifications parsed for as long as they are unchanged. The scheduler, the listings and
 * every node visit all their services again and again, and parsing would dominate the cost. Thread-safe.
 */
public final class ParsedServices {
    private final Map<String, ParsedService> byId = new ConcurrentHashMap<>();

    /** An entry lasts for as long as the cluster state refers to its text. */
    private final Map<String, Optional<TaskSpec>> tasks = Collections.synchronizedMap(new WeakHashMap<>());

    public ParsedService get(ServiceEntry entry) {
        ParsedService service = byId.get(entry.id());
        if (service == null || !service.entry().equals(entry)) {
            service = new ParsedService(entry);
            byId.put(entry.id(), service);
        }
        return service;
    }

    /** Returns all services of a cluster state or a view, and forgets the removed ones. */
    public List<ParsedService> all(Collection<ServiceEntry> existing) {
        trim(existing);
        return existing.stream().map(this::get).toList();
    }

    /** Forgets the removed services once they make up half of the cache. */
    public void trim(Collection<ServiceEntry> existing) {
        if (byId.size() > 2 * existing.size()) {
            byId.keySet().retainAll(existing.stream().map(ServiceEntry::id).collect(Collectors.toSet()));
        }
    }

    /** Returns a task specification; empty if it is unreadable. */
    public Optional<TaskSpec> task(String run) {
        return tasks.computeIfAbsent(run, TaskCodec::tryRead);
    }
}
