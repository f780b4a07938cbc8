package io.dunlin.node;

import java.util.EnumMap;
import java.util.Map;

/** Ends what a node has started, in the order of {@link Part}, whatever the order it was started in, and however much of it there is. */
final class Endings {
    /** What a node starts, first what ends first. */
    enum Part {
        /** They ask gossip and the workers. */
        PROBES,
        /** It tells gossip and the workers what keys to use. */
        KEY_TURNS,
        /** What it grants and asks for goes by gossip. */
        ADDRESSES,
        /** What it finds is told by gossip. */
        HEALTH,
        GOSSIP,
        /** It checks what gossip delivers. */
        ALLOCATION_CHECK,
        /** They are of use to workloads and their clients alone. */
        HOST_SOCKETS,
        /** Before the workers, whose tasks take the answers of upstream servers. */
        NAMES,
        WORKERS,
        /** When no worker uses them any more. */
        KEYS
    }

    private final Map<Part, Runnable> started = new EnumMap<>(Part.class);

    void add(Part part, Runnable end) {
        started.put(part, end);
    }

    /** Ends everything once. */
    void run() {
        for (Part part : Part.values()) {
            Runnable end = started.remove(part);
            if (end != null) {
                end.run();
            }
        }
    }
}
