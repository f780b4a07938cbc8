package com.example.tls;

import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Whether a program uses TLS. If the system property {@code lab.keystore} is set, it names a PKCS #12 file with the
 * server's key and certificate.
 */
final class Security {
    /** Dunlin encrypts with AES-128-GCM too. The JDK would otherwise choose the slower AES-256. */
    static final String CIPHER_SUITE = "TLS_AES_128_GCM_SHA256";

    /** The key is generated for one run, so the password protects nothing. */
    static final String PASSWORD = "benchmark";

    static final String KEY_STORE = System.getProperty("lab.keystore", "");
    static final boolean IS_TLS = !KEY_STORE.isEmpty();

    private Security() {}

    static KeyManagerFactory keys() throws IOException, GeneralSecurityException {
        var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store(), PASSWORD.toCharArray());
        return factory;
    }

    static TrustManagerFactory trust() throws IOException, GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store());
        return factory;
    }

    static KeyStore store() throws IOException, GeneralSecurityException {
        return KeyStore.getInstance(new File(KEY_STORE), PASSWORD.toCharArray());
    }

    /** Returns the settings that Kafka's broker and clients share. */
    static Map<String, String> kafkaSettings() {
        return !IS_TLS
                ? Map.of()
                : Map.of(
                        "security.protocol", "SSL",
                        "ssl.cipher.suites", CIPHER_SUITE,
                        "ssl.keystore.location", KEY_STORE,
                        "ssl.keystore.password", PASSWORD,
                        "ssl.truststore.location", KEY_STORE,
                        "ssl.truststore.password", PASSWORD);
    }
}
