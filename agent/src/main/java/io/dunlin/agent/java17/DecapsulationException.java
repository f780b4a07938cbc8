package io.dunlin.agent.java17;

import java.security.GeneralSecurityException;
import javax.crypto.DecapsulateException;

/** Lets the key exchange keep catching what only the ML-KEM of newer JDKs throws. */
@Replaces(DecapsulateException.class)
public final class DecapsulationException extends GeneralSecurityException {
    private static final long serialVersionUID = 1;

    private DecapsulationException() {}
}
