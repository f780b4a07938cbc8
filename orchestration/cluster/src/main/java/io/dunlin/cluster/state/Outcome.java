package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;

/**
 * The result of a request. It carries no data: created objects and allocated addresses must be read from the
 * {@link ClusterState}.
 */
public sealed interface Outcome {
    /** The request succeeded, or the cluster state already matched it. */
    record Done() implements Outcome {}

    /**
     * The request was rejected, and the state is unchanged.
     *
     * @param message the human-readable reason
     */
    record Rejected(Reason reason, String message) implements Outcome {}

    /**
     * The machine-readable reason for a rejection. New constants must be added at the end, because the ordinal is
     * persisted.
     */
    enum Reason {
        /** The object does not exist. */
        NOT_FOUND,
        /** Another object has the same name or number. */
        EXISTS,
        /** The object is still in use by another object. */
        IN_USE,
        /** The request is invalid regardless of the cluster state. */
        INVALID,
        /** A pool or a limit is exhausted. */
        EXHAUSTED,
        /** The request is not permitted or would cause harm, such as removing the last manager. */
        NOT_ALLOWED,
        /** The request has been superseded, or was based on outdated state. */
        STALE,
        /** The request requires a state format level that not all managers support yet. */
        TOO_NEW
    }

    Outcome DONE = new Done();

    static Outcome rejected(Reason reason, String message) {
        return new Rejected(reason, message);
    }

    static void write(ByteWriter out, Outcome outcome) {
        switch (outcome) {
            case Done() -> out.bool(true);
            case Rejected(Reason reason, String message) ->
                out.bool(false).constant(reason).string(message);
        }
    }

    static Outcome read(ByteReader in) {
        return in.bool() ? DONE : new Rejected(in.constant(Reason.class), in.string());
    }
}
