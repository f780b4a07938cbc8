package io.dunlin.common.crypto;

import java.net.URL;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Explains the failures that Bouncy Castle's FIPS jars cause beside its regular ones. Both families have the same packages,
 * with other signers and other members. The jars are detected without loading a class, which would itself fail.
 */
public final class BouncyCastleFips {
    private static final Pattern REGULAR_JAR = Pattern.compile("bc[a-z]+-jdk\\d");

    private BouncyCastleFips() {}

    /** Returns whether {@code bc-fips} is on the class path. */
    private static boolean isPresent() {
        return find("crypto/fips/FipsStatus") != null;
    }

    /**
     * Checks whether a failure to link Bouncy Castle's classes comes from a mix of the two families.
     *
     * @throws IllegalStateException if the class path has both
     */
    public static void requireUnmixed(Throwable failure) {
        // No class is peculiar to the regular bcpkix, so only its file name identifies it.
        boolean hasRegularJar = find("jce/provider/BouncyCastleProvider") != null
                || REGULAR_JAR
                        .matcher(String.valueOf(find("cert/X509CertificateHolder")))
                        .find();
        if (isPresent() && hasRegularJar) {
            throw new IllegalStateException(
                    "the class path has both Bouncy Castle's bc-fips and its regular jars, which cannot be mixed: exclude"
                            + " bcprov-jdk18on, bcpkix-jdk18on and bcutil-jdk18on, and add bcpkix-fips for a swarm",
                    failure);
        }
    }

    private static @Nullable URL find(String name) {
        return BouncyCastleFips.class.getResource("/org/bouncycastle/" + name + ".class");
    }
}
