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
 */
public record TokenEntry(String id, String name, String hash, Scope scope, long createdMillis, long expiresMillis) {
    /** Returns whether the token identifies a former root CA. It then admits no more nodes, but keeps those it has. */
    public boolean isSuperseded() {
        return hash.isEmpty();
    }

    public boolean isExpired(InstantSource clock) {
        return expiresMillis <= clock.millis();
    }

    TokenEntry superseded() {
        return new TokenEntry(id, name, "", scope, createdMillis, expiresMillis);
    }

    void write(ByteWriter out) {
        scope.write(out.string(id).string(name).string(hash));
        out.int64(createdMillis).int64(expiresMillis);
    }

    static TokenEntry read(ByteReader in) {
        return new TokenEntry(in.string(), in.string(), in.string(), Scope.read(in), in.int64(), in.int64());
    }
}
