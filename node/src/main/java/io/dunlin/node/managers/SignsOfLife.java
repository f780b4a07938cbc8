package io.dunlin.node.managers;

import java.util.Set;

/** The nodes that gossip has declared failed, but that still send packets or are only paused. Thread-safe. */
public final class SignsOfLife {
    private volatile Set<String> nodes = Set.of();

    /** Creates an instance without nodes. */
    public SignsOfLife() {}

    public boolean mayBeAlive(String node) {
        return nodes.contains(node);
    }

    public void replace(Set<String> latest) {
        nodes = Set.copyOf(latest);
    }

    public void clear() {
        nodes = Set.of();
    }
}
