package io.dunlin.ipsec.aead;

import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.NoSuchElementException;
import javax.crypto.Cipher;

/** Detects a provider of AES-GCM that the operator has chosen, as FIPS mode requires, and that no faster engine may bypass. */
final class ConfiguredProvider {
    private ConfiguredProvider() {}

    /**
     * Returns whether the JVM takes AES-GCM from a provider with FIPS in its name, such as {@code BCFIPS} or
     * {@code SunPKCS11-NSS-FIPS}. Other providers do not count, because libraries install them for their own purposes.
     */
    static boolean isInJvm() {
        try {
            String name = Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName();
            return name.toUpperCase(Locale.ROOT).contains("FIPS");
        } catch (GeneralSecurityException _) {
            return false; // Only a native engine can work.
        }
    }

    /** Returns whether OpenSSL's configuration takes AES-GCM from any provider but the default. Needs native access. */
    static boolean isInOpenssl() {
        try {
            NativeLibrary library = Openssl.load();
            return library != null
                    && !OpensslAlgorithm.fetch(library, "AES-256-GCM")
                            .providerName()
                            .equals("default");
        } catch (IllegalCallerException | NoSuchElementException | LinkageError _) {
            return false; // OpenSSL is unusable, which its own probe reports.
        }
    }
}
