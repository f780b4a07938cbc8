package io.dunlin.ipsec.secret;

import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.List;

/**
 * Chooses the security provider for a key exchange. Providers disagree about the parameters and keys of these algorithms,
 * so one that the application has installed is used only if the JDK's own has been removed.
 */
public final class KeyProviders {
    private KeyProviders() {}

    /** Returns the provider that generates, imports and uses the keys of X25519 or ML-KEM. */
    public static Provider of(String algorithm) throws NoSuchAlgorithmException {
        for (String name : List.of("SunEC", "SunJCE")) {
            Provider own = Security.getProvider(name);
            if (own != null && own.getService("KeyPairGenerator", algorithm) != null) {
                return own;
            }
        }
        return KeyPairGenerator.getInstance(algorithm).getProvider();
    }
}
