package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;

/**
 * A secret as managers keep it. It never changes.
 *
 * @param name no other secret has it
 * @param sealed its content, encrypted by the swarm's key for secrets
 * @param sinceMillis when it was made, in milliseconds since 1970
 */
public record SecretEntry(String id, String name, String sealed, long sinceMillis) {
    void write(ByteWriter out) {
        out.text(id).text(name).text(sealed).number(sinceMillis);
    }

    static SecretEntry read(ByteReader in) {
        return new SecretEntry(in.text(), in.text(), in.text(), in.number());
    }
}
