package io.dunlin.node;

import java.util.List;

/**
 * A current health problem on a node or in its cluster. A node is healthy if it has {@linkplain NodeHealth#problems()
 * no problems}.
 *
 * @param kind a stable identifier for scripts and alerts: one of the constants of this type. Later versions may add
 *     more
 * @param subject the affected resource, such as {@code service web}
 * @param detail the cause and, if there is one, the remedy; the wording may change
 */
public record Problem(String kind, String subject, String detail) {
    /** Another node is down, unknown or not reachable on the data path. */
    public static final String NODE = "node";

    /** A manager is stopped or unreachable, or this node has lost contact with the managers. */
    public static final String MANAGER = "manager";

    /** Too few managers are reachable to commit changes. */
    public static final String QUORUM = "quorum";

    /** A service has fewer replicas than desired, has unhealthy backends or cannot be scheduled. */
    public static final String SERVICE = "service";

    /** A rolling update is paused. */
    public static final String UPDATE = "update";

    /** A configured resource, such as an endpoint or a service, is not ready yet. */
    public static final String WAITING = "waiting";

    /** Traffic is less protected than the configuration suggests, or is dropped because a key is missing. */
    public static final String SECURITY = "security";

    /**
     * One of Dunlin's limits has refused work for 30 s, and has not been quiet for a minute since. The subject names the
     * limit. Neither liveness nor readiness is affected.
     *
     * @since 0.7.0
     */
    public static final String LIMIT = "limit";

    /** An internal error persists or recurs. */
    public static final String ERROR = "error";

    /**
     * This node has lost its place in the cluster, such as its address or its membership, and cannot regain it by
     * itself. The failure of another node never has this kind.
     */
    public static final String FATAL = "fatal";

    /**
     * All kinds of this version.
     *
     * @since 0.9.0
     */
    public static final List<String> KINDS =
            List.of(NODE, MANAGER, QUORUM, SERVICE, UPDATE, WAITING, SECURITY, LIMIT, ERROR, FATAL);
}
