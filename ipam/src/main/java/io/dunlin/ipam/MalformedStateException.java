package io.dunlin.ipam;

/** Thrown when bytes are not a valid serialized {@link IpamState}. */
public final class MalformedStateException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedStateException(String message) {
        super(message);
    }
}
