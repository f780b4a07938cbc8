package io.dunlin.common.log;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Counts the occurrences of distinct events, so that a log can write only the first of each. Remote peers can influence
 * the events, so their number is bounded: once the table is full, all new events count as one, {@value #OVERFLOW_KEY}. The
 * owner decides when an event is forgotten. Not thread-safe.
 *
 * @param <T> what the owner keeps of an occurrence
 */
public final class Repeats<T> {
    public static final String OVERFLOW_KEY = "further errors";

    private final int capacity;
    private final Map<String, Event<T>> events = new LinkedHashMap<>();

    /** A distinct event, with its first and its latest occurrence. */
    public record Event<T>(String key, T first, T latest, long count) {}

    public Repeats(int capacity) {
        this.capacity = capacity;
    }

    /** Returns whether {@link #add} would count this event separately. */
    public boolean hasRoomFor(String key) {
        return events.containsKey(key) || events.size() - (events.containsKey(OVERFLOW_KEY) ? 1 : 0) < capacity;
    }

    /** Counts an occurrence, and returns whether it is the first, which should be logged. */
    public boolean add(String key, T occurrence) {
        String counted = hasRoomFor(key) ? key : OVERFLOW_KEY;
        Event<T> before = events.get(counted);
        events.put(
                counted,
                before == null
                        ? new Event<>(counted, occurrence, occurrence, 1)
                        : new Event<>(counted, before.first(), occurrence, before.count() + 1));
        return before == null;
    }

    /** Forgets up to {@code limit} events that match, oldest first, and returns them. */
    public List<Event<T>> remove(int limit, Predicate<Event<T>> condition) {
        List<Event<T>> removed =
                events.values().stream().filter(condition).limit(limit).toList();
        removed.forEach(event -> events.remove(event.key()));
        return removed;
    }

    /** Replaces the latest occurrence of each event. */
    public void replaceLatest(UnaryOperator<T> change) {
        events.replaceAll((key, event) -> new Event<>(key, event.first(), change.apply(event.latest()), event.count()));
    }

    /** Returns a view of the events, in the order of their first occurrence. */
    public Collection<Event<T>> events() {
        return Collections.unmodifiableCollection(events.values());
    }
}
