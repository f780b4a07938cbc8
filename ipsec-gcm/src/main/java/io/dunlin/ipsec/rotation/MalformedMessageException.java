package io.dunlin.ipsec.rotation;

/**
 * Thrown when a message cannot be decoded. It has no stack trace, because an attacker controls how often it is thrown.
 */
final class MalformedMessageException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedMessageException(String message) {
        super(message, null, false, false);
    }
}
