package io.dunlin.ipsec.rotation.internal;

/**
 * Thrown when a key rotation message cannot be decoded. The stack trace is omitted to keep the exception cheap, because
 * an attacker can trigger it at will.
 */
final class MalformedMessageException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedMessageException(String message) {
        super(message, null, false, false);
    }
}
