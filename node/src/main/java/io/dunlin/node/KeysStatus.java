package io.dunlin.node;

import java.time.Instant;
import java.util.List;

/**
 * A snapshot of the key rotation state of a node.
 *
 * @param epoch the epoch of the newest key, or 0 if there is no key yet
 * @param due the time of the next rotation; meaningless if there is no key
 * @param waitingFor the nodes that have not yet acknowledged the rotation; empty if no rotation is in progress
 * @param peers the number of nodes to which encrypted packets can be sent
 */
public record KeysStatus(long epoch, Instant due, List<String> waitingFor, int peers) {
    /**
     * Creates a snapshot.
     *
     * @param waitingFor the names of the nodes that have not yet acknowledged the key rotation; the list is copied
     */
    public KeysStatus {
        waitingFor = List.copyOf(waitingFor);
    }
}
