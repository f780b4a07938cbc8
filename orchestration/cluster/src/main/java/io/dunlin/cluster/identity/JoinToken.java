package io.dunlin.cluster.identity;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A join token: {@code SWMTKN-1-<digest of the root certificate>-<secret>}. The digest lets a joining node authenticate
 * the swarm. The secret lets the swarm authorize the node, and determines its role.
 */
public final class JoinToken {
    static final int DIGEST_DIGITS = 50;
    static final int SECRET_DIGITS = 25;

    private static final Pattern PATTERN =
            Pattern.compile("SWMTKN-1-([0-9a-z]{" + DIGEST_DIGITS + "})-([0-9a-z]{" + SECRET_DIGITS + "})");

    private final String rootDigest;
    private final String secret;

    JoinToken(String rootDigest, String secret) {
        this.rootDigest = rootDigest;
        this.secret = secret;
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
                    "invalid join token: expected 85 characters starting with SWMTKN-1-; run \"swarm join-token worker\" on a manager to print it");
        }
        return new JoinToken(matcher.group(1), matcher.group(2));
    }

    /** Returns the complete token including its secret, which must never be logged. */
    public String format() {
        return "SWMTKN-1-" + rootDigest + "-" + secret;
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
