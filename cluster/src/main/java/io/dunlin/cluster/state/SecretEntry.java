package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;

/**
 * A secret in the cluster state. Secrets are immutable.
 *
 * @param name the secret's unique name
 * @param sealed the secret's value, encrypted with the swarm's data encryption key
 * @param sinceMillis when the secret was created, in milliseconds since the epoch
 */
public record SecretEntry(String id, String name, String sealed, long sinceMillis) {
    void write(ByteWriter out) {
        out.string(id).string(name).string(sealed).int64(sinceMillis);
    }

    static SecretEntry read(ByteReader in) {
        return new SecretEntry(in.string(), in.string(), in.string(), in.int64());
    }
}
