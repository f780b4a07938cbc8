package io.dunlin.swarm.manage;

import io.dunlin.cluster.state.Outcome;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmException.Reason;

/** Creates the exceptions that report rejected requests. */
final class Rejections {
    private Rejections() {}

    static SwarmException of(Outcome.Rejected rejected) {
        Reason reason = switch (rejected.reason()) {
            case NOT_FOUND -> Reason.NOT_FOUND;
            // The state machine also uses this reason if a port, an address or a subnet is taken.
            case EXISTS -> isAboutName(rejected.message()) ? Reason.ALREADY_EXISTS : Reason.IN_USE;
            case IN_USE -> Reason.IN_USE;
            case STALE -> Reason.OUT_OF_SEQUENCE;
            case INVALID, EXHAUSTED, NOT_ALLOWED, TOO_NEW -> Reason.INVALID;
        };
        return new SwarmException(reason, rejected.message());
    }

    /** The reason alone cannot tell, because the outcomes of released format levels must not change. */
    private static boolean isAboutName(String message) {
        return message.contains(" already exists")
                || message.contains(" already has a service named ")
                || message.endsWith(" is already present");
    }

    static SwarmException notFound(String message) {
        return new SwarmException(Reason.NOT_FOUND, message);
    }

    static SwarmException inUse(String message) {
        return new SwarmException(Reason.IN_USE, message);
    }

    static SwarmException invalid(String message) {
        return new SwarmException(Reason.INVALID, message);
    }
}
