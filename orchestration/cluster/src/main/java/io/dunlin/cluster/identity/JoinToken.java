package io.dunlin.cluster.identity;

import io.dunlin.common.crypto.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A join token: {@code SWMTKN-1-<digest of the root certificate>-<secret>}. The digest lets a joining node authenticate
 * the swarm. The secret lets the swarm authorize the node, and determines its role.
 *
 * <p>A scoped token starts with {@code SWMTKN-scoped-} instead. Its secret is random rather than derived from the root CA,
 * and the cluster state has its {@linkplain #hash hash} together with what it allows.
 */
public final class JoinToken {
    static final int DIGEST_DIGITS = 50;
    static final int SECRET_DIGITS = 25;

    private static final String PREFIX = "SWMTKN-1-";
    private static final String SCOPED_PREFIX = "SWMTKN-scoped-";
    private static final Pattern PATTERN = Pattern.compile("(" + PREFIX + "|" + SCOPED_PREFIX + ")([0-9a-z]{"
            + DIGEST_DIGITS + "})-([0-9a-z]{" + SECRET_DIGITS + "})");

    private final boolean isScoped;
    private final String rootDigest;
    private final String secret;

    JoinToken(String rootDigest, String secret) {
        this(false, rootDigest, secret);
    }

    private JoinToken(boolean isScoped, String rootDigest, String secret) {
        this.isScoped = isScoped;
        this.rootDigest = rootDigest;
        this.secret = secret;
    }

    /** Generates a scoped token for the swarm that has the given root CA certificate, in PEM format. */
    public static JoinToken scoped(String root, SecureRandom random) throws IOException {
        try {
            return new JoinToken(
                    true, RootCa.digest(Pem.read(root).certificates().getFirst()), Identifiers.next(random));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot create a token", e);
        }
    }

    /**
     * Parses a join token, ignoring surrounding white space.
     *
     * @throws IllegalArgumentException if the string is not a join token. The message does not include the input
     */
    public static JoinToken parse(String format) {
        Matcher matcher = PATTERN.matcher(format.strip());
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    format.strip().startsWith(SCOPED_PREFIX)
                            ? "invalid scoped token: expected 90 characters; copy all of it, or run \"token create\" on a manager"
                            : "invalid join token: expected 85 characters starting with SWMTKN-1-; run \"swarm join-token worker\" on a manager to print it");
        }
        return new JoinToken(matcher.group(1).equals(SCOPED_PREFIX), matcher.group(2), matcher.group(3));
    }

    /** Returns the complete token including its secret, which must never be logged. */
    public String format() {
        return (isScoped ? SCOPED_PREFIX : PREFIX) + rootDigest + "-" + secret;
    }

    public boolean isScoped() {
        return isScoped;
    }

    /** Returns the token's SHA-256 hash. It needs no salt or stretching, because the secret has 128 random bits. */
    public String hash() {
        return HexFormat.of().formatHex(Sha256.of(format().getBytes(StandardCharsets.US_ASCII)));
    }

    boolean hasRootDigest(String digest) {
        return rootDigest.equals(digest);
    }

    /** Compares two tokens in constant time. */
    private boolean isSame(JoinToken other) {
        return MessageDigest.isEqual(
                format().getBytes(StandardCharsets.US_ASCII), other.format().getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JoinToken token && isSame(token);
    }

    @Override
    public int hashCode() {
        return rootDigest.hashCode();
    }

    /** Returns a string representation that omits the token's secret. */
    @Override
    public String toString() {
        return "join token for the root CA " + rootDigest;
    }
}
