package io.dunlin.engine.events;

import io.dunlin.swarm.SwarmEvent;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the swarm's latest events, and distributes new ones to the clients. An event is rendered when a client first
 * needs it, so a node without clients loads no JSON library. Thread-safe, and never blocks.
 */
final class SwarmEvents {
    /** The number of events that are kept for {@code since}. Docker keeps 256. */
    static final int MAX_REMEMBERED = 1024;

    private final Queue<Entry> latest = new ArrayDeque<>(); // This and the following field are guarded by this.
    private final Map<Backlog, EventSelection> clients = new HashMap<>();

    private static final class Entry {
        private final SwarmEvent event;
        private @Nullable Event rendered;

        Entry(SwarmEvent event) {
            this.event = event;
        }

        Event rendered() {
            if (rendered == null) {
                rendered = Event.of(event);
            }
            return rendered;
        }
    }

    synchronized void publish(SwarmEvent event) {
        if (latest.size() == MAX_REMEMBERED) {
            latest.remove();
        }
        var entry = new Entry(event);
        latest.add(entry);
        clients.forEach((backlog, selection) -> {
            if (selection.matches(entry.rendered())) {
                backlog.add(entry.rendered().line());
            }
        });
    }

    /** Adds a client, and returns the past events that it has selected. Its backlog receives all later ones. */
    synchronized List<Event> subscribe(Backlog backlog, EventSelection selection) {
        clients.put(backlog, selection);
        return selection.includesPast()
                ? latest.stream()
                        .map(Entry::rendered)
                        .filter(selection::matches)
                        .toList()
                : List.of();
    }

    synchronized void unsubscribe(Backlog backlog) {
        clients.remove(backlog);
    }

    /** Ends the streams of all clients, because they may have missed events. */
    synchronized void failAll(String reason) {
        clients.keySet().forEach(backlog -> backlog.fail(reason));
    }
}
