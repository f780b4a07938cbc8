package io.dunlin.node;

import java.time.Instant;
import java.util.List;

/**
 * A snapshot of a node's key rotation state.
 *
 * @param epoch the current key epoch, or 0 if there is no key yet
 * @param due the time of the next rotation; undefined if there is no key
 * @param waitingFor the nodes that have not yet acknowledged the rotation; empty if no rotation is in progress
 * @param peers the number of peers that this node can send encrypted packets to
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
