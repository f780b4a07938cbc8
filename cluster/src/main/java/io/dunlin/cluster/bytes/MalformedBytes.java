package io.dunlin.cluster.bytes;

/**
 * Thrown for bytes that are not a valid encoding. Decoding is strict, because a manager that skipped unknown fields
 * would diverge from the other replicas.
 */
public final class MalformedBytes extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedBytes(String message) {
        super(message);
    }
}
