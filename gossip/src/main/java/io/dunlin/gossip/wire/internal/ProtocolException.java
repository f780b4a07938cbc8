package io.dunlin.gossip.wire.internal;

/**
 * Thrown when received bytes are not a valid message. The stack trace is omitted to keep the exception cheap, because
 * an attacker can trigger it at will.
 */
public final class ProtocolException extends Exception {
    private static final long serialVersionUID = 1;

    private final Refused reason;

    /** Creates an exception with the reason {@link Refused#MALFORMED}. */
    public ProtocolException(String message) {
        this(Refused.MALFORMED, message);
    }

    public ProtocolException(Refused reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Refused reason() {
        return reason;
    }
}
