package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.time.InstantSource;

/**
 * A scoped token in the cluster state. The token itself is never stored.
 *
 * @param name the token's name, which is unique in the swarm
 * @param hash the SHA-256 hash of the token, or an empty string once a root CA rotation has superseded it
 * @param createdMillis when the token was created, in milliseconds since the epoch
 * @param expiresMillis when the token and its nodes are removed, in milliseconds since the epoch
 * @param names the only names that its holders' endpoints may have, or none if they may choose. They are reserved in the
 *     token's networks, and are encoded separately, because {@link ClusterState#NAMES_LEVEL} has added them
 */
public record TokenEntry(
        String id, String name, String hash, Scope scope, long createdMillis, long expiresMillis, NamePatterns names) {
    public TokenEntry(String id, String name, String hash, Scope scope, long createdMillis, long expiresMillis) {
        this(id, name, hash, scope, createdMillis, expiresMillis, NamePatterns.NONE);
    }

    public TokenEntry withNames(NamePatterns reserved) {
        return new TokenEntry(id, name, hash, scope, createdMillis, expiresMillis, reserved);
    }

    /**
     * Returns whether the holders of another token may use this one's names. Those of a token with no names of its own may if
     * they back one of the same services, so that running servers keep their names when a new token reserves them.
     */
    public boolean lendsNamesTo(TokenEntry other) {
        return other.names.isEmpty() && scope.sharesServiceWith(other.scope);
    }

    /** Returns whether the token identifies a former root CA. It then admits no more nodes, but keeps those it has. */
    public boolean isSuperseded() {
        return hash.isEmpty();
    }

    public boolean isExpired(InstantSource clock) {
        return expiresMillis <= clock.millis();
    }

    TokenEntry superseded() {
        return new TokenEntry(id, name, "", scope, createdMillis, expiresMillis, names);
    }

    void write(ByteWriter out) {
        scope.write(out.string(id).string(name).string(hash));
        out.int64(createdMillis).int64(expiresMillis);
    }

    static TokenEntry read(ByteReader in) {
        return new TokenEntry(in.string(), in.string(), in.string(), Scope.read(in), in.int64(), in.int64());
    }
}
