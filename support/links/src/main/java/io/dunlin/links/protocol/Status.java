package io.dunlin.links.protocol;

import io.dunlin.links.streams.ByteStream;
import java.io.IOException;

/** A server's answer to a preamble or a handshake, as one byte. It is not authenticated. Codes are only appended. */
public enum Status {
    OK(0, "accepted"),
    UNSUPPORTED(1, "the member does not support this version of the link protocol: upgrade the older node"),
    BUSY(2, "the member has too many connections: try again later, or use another member"),
    NO_MANAGER(3, "the member is not in a swarm, or reaches none of its managers"),
    WRONG_KEY(4, "the member has a different gossip key or label");

    private final int code;
    private final String description;

    Status(int code, String description) {
        this.code = code;
        this.description = description;
    }

    String description() {
        return description;
    }

    byte[] encode() {
        return new byte[] {(byte) code};
    }

    /** Reads a status, and throws a {@link RefusedException} unless it is {@link #OK}. */
    static void expectOk(ByteStream stream) throws IOException {
        int code = stream.readByte();
        if (code == OK.code) {
            return;
        }
        for (Status status : values()) {
            if (status.code == code) {
                throw new RefusedException(status);
            }
        }
        throw new RefusedException(UNSUPPORTED);
    }
}
