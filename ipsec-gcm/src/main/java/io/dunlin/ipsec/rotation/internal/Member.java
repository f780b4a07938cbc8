package io.dunlin.ipsec.rotation.internal;

import java.util.Objects;

/**
 * A live node, as reported by gossip.
 *
 * @param name the node's name, unique in the cluster
 * @param since the node's start time according to its own clock, in milliseconds since the epoch. Any other value may
 *     be used, provided that all nodes derive the same age order from it
 */
public record Member(String name, long since) {
    public Member {
        Objects.requireNonNull(name, "name");
    }
}
