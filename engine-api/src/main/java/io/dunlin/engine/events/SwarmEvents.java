package io.dunlin.engine.events;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** Remembers the swarm's latest events, and distributes new ones to the clients. Thread-safe, and never blocks. */
final class SwarmEvents {
    /** The number of events that are kept for {@code since}. Docker keeps 256. */
    static final int MAX_REMEMBERED = 1024;

    private final Queue<Event> latest = new ArrayDeque<>(); // This and the following field are guarded by this.
    private final Map<Backlog, EventSelection> clients = new HashMap<>();

    synchronized void publish(Event event) {
        if (latest.size() == MAX_REMEMBERED) {
            latest.remove();
        }
        latest.add(event);
        clients.forEach((backlog, selection) -> {
            if (selection.matches(event)) {
                backlog.add(event.line());
            }
        });
    }

    /** Adds a client, and returns the past events that it has selected. Its backlog receives all later ones. */
    synchronized List<Event> subscribe(Backlog backlog, EventSelection selection) {
        clients.put(backlog, selection);
        return selection.includesPast()
                ? latest.stream().filter(selection::matches).toList()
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
