package io.dunlin.node.managers;

import java.util.List;
import java.util.Map;

/**
 * The identity with which an endpoint is admitted to a network. It is never more than its node has announced.
 *
 * @param isSigned whether the endpoint's node gets security associations only from key exchanges that it has signed
 */
public record Admission(
        String name, List<String> services, Map<String, String> labels, Authority authority, boolean isSigned) {
    /** The party that vouches for an identity. */
    public enum Authority {
        /** The managers have granted all of it. */
        MANAGERS,
        /** The node's token allows the services and labels, but its holder has chosen the name. */
        TOKEN,
        /** Only the endpoint's node does. */
        NODE
    }

    public Admission {
        services = List.copyOf(services);
        labels = Map.copyOf(labels);
    }

    /** Returns an identity that nobody has checked. */
    public static Admission announced(String name, List<String> services, Map<String, String> labels) {
        return new Admission(name, services, labels, Authority.NODE, false);
    }
}
