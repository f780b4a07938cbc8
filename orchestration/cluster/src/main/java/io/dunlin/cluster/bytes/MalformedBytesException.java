package io.dunlin.cluster.bytes;

/**
 * Thrown for bytes that are not a valid encoding. Decoding is strict, because a manager that skipped unknown fields
 * would diverge from the other replicas.
 */
public final class MalformedBytesException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedBytesException(String message) {
        super(message);
    }
}
