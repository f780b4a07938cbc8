package io.dunlin.node.peers;

import static io.dunlin.node.background.NodeLog.PEERS;

import io.dunlin.node.background.RareEvents;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Logs which nodes came and went: one line for each kind of event in a batch of news, however many nodes it is about. Under the node's lock. */
public final class PeerNews {
    private static final int MOST_NAMES = 8;

    /** What happened to a node. */
    enum Event {
        JOINED("joined"),
        RETURNED("returned"),
        LEFT("left"),
        FAILED("failed");

        private final String text;

        Event(String text) {
            this.text = text;
        }
    }

    private final String self;
    private final Map<Event, List<String>> untold = new EnumMap<>(Event.class);

    PeerNews(String self) {
        this.self = self;
    }

    void add(Event event, String node) {
        RareEvents.peer(self, node, event.text);
        untold.computeIfAbsent(event, _ -> new ArrayList<>()).add(node);
    }

    /** Logs what was added since the last time. */
    void tell() {
        take().forEach((event, text) -> {
            if (event == Event.FAILED) {
                PEERS.warn("node {}: {}; what they have is kept, as gossip alone may be cut off", self, text);
            } else {
                PEERS.info("node {}: {}", self, text);
            }
        });
    }

    /** What was added since the last time, a line for each kind of event. */
    Map<Event, String> take() {
        var lines = new EnumMap<Event, String>(Event.class);
        untold.forEach((event, nodes) -> lines.put(event, "peers " + event.text + ": " + names(nodes)));
        untold.clear();
        return lines;
    }

    /** Names the first ones, and counts the others. */
    public static String names(List<String> nodes) {
        int more = nodes.size() - MOST_NAMES;
        String first = String.join(", ", nodes.subList(0, Math.min(nodes.size(), MOST_NAMES)));
        return more > 0 ? first + " and " + more + " more" : first;
    }
}
