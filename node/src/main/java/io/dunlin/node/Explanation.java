package io.dunlin.node;

import java.util.List;
import java.util.Optional;

/**
 * The result of following a connection attempt stage by stage. Obtained from {@link Endpoint#explain} or {@link
 * OverlayNode#explain}. {@code toString} returns a human-readable report. Immutable. Only the library implements this
 * interface, and later versions may add methods and change the texts.
 */
public interface Explanation {
    /** The overall result. */
    enum Verdict {
        /** The target is reachable. */
        REACHABLE,
        /** Some or all connections fail. */
        UNREACHABLE,
        /** No fault was found, but a stage that decides the result could not be checked. */
        UNKNOWN
    }

    /** A stage of a connection, in the order in which a packet passes them. Later versions may add constants. */
    enum Stage {
        /** The resolution of the target's name. */
        NAME,
        /** The client's attachment to the target's network. */
        NETWORK,
        /** The host port of the ingress routing mesh. */
        PUBLISHED_PORT,
        /** The service's virtual IP and port mapping. */
        VIRTUAL_IP,
        /** The service's backends and their health. */
        BACKENDS,
        /** The path to the backend's node, and its MTU. */
        PATH,
        /** The keys that encrypt the traffic to that node. */
        KEYS,
        /** The access rules at the backend's node. */
        RULE,
        /** The backend's listening socket. */
        LISTENER,
        /** The connection attempt as a whole. */
        CONNECTION
    }

    /** The result of one stage. */
    enum Status {
        /** The stage works. */
        OK,
        /** The stage works, but something about it deserves attention. */
        WARNING,
        /** The stage fails. */
        FAILED,
        /** The stage could not be checked. */
        UNCHECKED
    }

    /** What was found at one stage. */
    interface Step {
        /** Returns the stage. */
        Stage stage();

        /** Returns its result. */
        Status status();

        /** Returns one human-readable line of printable text. */
        String detail();
    }

    /** Returns the overall result. */
    Verdict verdict();

    /** Returns whether the verdict is {@link Verdict#REACHABLE}. */
    default boolean isReachable() {
        return verdict() == Verdict.REACHABLE;
    }

    /** Returns the stages in order. Those that do not apply, or that a packet would not reach, may be absent. */
    List<Step> steps();

    /** Returns why connections fail, or why the verdict is unknown. Empty if the target is reachable. */
    Optional<String> cause();

    /** Returns what to do about the cause, with the command if there is one. Empty if the target is reachable. */
    Optional<String> remedy();
}
