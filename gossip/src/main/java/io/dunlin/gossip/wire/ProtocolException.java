package io.dunlin.gossip.wire;

/**
 * Thrown when received bytes are not a valid message. It has no stack trace, because an attacker controls how often it
 * is thrown.
 */
public final class ProtocolException extends Exception {
    private static final long serialVersionUID = 1;

    private final Refused reason;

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
