package io.dunlin.ipsec.rotation.internal;

import java.io.IOException;

/** Thrown when a key ring file is invalid or unsafe to use. */
public final class KeyRingException extends IOException {
    private static final long serialVersionUID = 1;

    public KeyRingException(String message) {
        super(message);
    }
}
