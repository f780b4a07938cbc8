package io.dunlin.agent.java17;

import java.net.SocketException;
import java.security.GeneralSecurityException;
import javax.crypto.DecapsulateException;
import org.jspecify.annotations.Nullable;

/** The additions to exceptions. */
public final class Exceptions {
    private Exceptions() {}

    /** Lets the key exchange keep catching what only the ML-KEM of newer JDKs throws. */
    @Replaces(DecapsulateException.class)
    public static final class DecapsulationException extends GeneralSecurityException {
        private static final long serialVersionUID = 1;

        private DecapsulationException() {}
    }

    @Replaces(SocketException.class)
    public static SocketException create(@Nullable String message, @Nullable Throwable cause) {
        var exception = new SocketException(message);
        exception.initCause(cause);
        return exception;
    }
}
