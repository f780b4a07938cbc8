package io.dunlin.node.state.peers;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.background.RareEvents;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Logs membership changes. Each batch of gossip updates produces one log line per event type, regardless of how many
 * nodes are affected. Guarded by the node's lock.
 */
public final class MembershipLog {
    private static final PrintableLog LOG = PrintableLog.of(MembershipLog.class);
    private static final int MAX_NAMES = 8;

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
    private final Map<Event, List<String>> pending = new EnumMap<>(Event.class);

    MembershipLog(String self) {
        this.self = self;
    }

    void add(Event event, String node) {
        RareEvents.peer(self, node, event.text);
        pending.computeIfAbsent(event, _ -> new ArrayList<>()).add(node);
    }

    /** Logs the events added since the previous call. */
    public void flush() {
        drain().forEach((event, text) -> {
            if (event == Event.FAILED) {
                LOG.warn("node {}: {}; their endpoints are retained, because only gossip may be affected", self, text);
            } else {
                LOG.info("node {}: {}", self, text);
            }
        });
    }

    /** Returns the pending events as one log line per event type, and clears them. */
    Map<Event, String> drain() {
        var lines = new EnumMap<Event, String>(Event.class);
        pending.forEach((event, nodes) -> lines.put(event, "peers " + event.text + ": " + names(nodes)));
        pending.clear();
        return lines;
    }

    /** Formats a list of names, replacing all but the first few with a count. */
    public static String names(List<String> nodes) {
        int more = nodes.size() - MAX_NAMES;
        String first = String.join(", ", nodes.subList(0, Math.min(nodes.size(), MAX_NAMES)));
        return more > 0 ? first + " and " + more + " more" : first;
    }
}
