package io.dunlin.swarm;

import java.time.Instant;
import java.util.Map;

/**
 * A change to one of a swarm's objects, as reported by {@link Swarm#watch}.
 *
 * @param time when the watching node saw the change, by its own clock
 * @param id the object's ID
 * @param name the object's name; for a node, its host name
 * @param attributes what an update has changed, under Docker's keys. Each key ends in {@code .old} or {@code .new}, and
 *     starts with {@code image}, {@code replicas} or {@code updatestate} for a service, or with {@code role},
 *     {@code availability}, {@code state}, {@code leader} or {@code reachability} for a node. Other changes have no
 *     attribute
 */
public record SwarmEvent(
        Instant time, Type type, Action action, String id, String name, Map<String, String> attributes) {
    /** The kind of object that has changed. */
    public enum Type {
        NODE,
        NETWORK,
        SECRET,
        CONFIG,
        SERVICE
    }

    public enum Action {
        CREATE,
        UPDATE,
        REMOVE
    }

    public SwarmEvent {
        attributes = Map.copyOf(attributes);
    }
}
