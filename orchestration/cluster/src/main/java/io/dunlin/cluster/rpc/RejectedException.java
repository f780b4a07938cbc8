package io.dunlin.cluster.rpc;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.io.IOException;

/** Thrown when the peer rejects a request. The message is human-readable, and code decides by the {@link #code}. */
public final class RejectedException extends IOException {
    private static final long serialVersionUID = 1;

    private final RejectionCode code;

    public RejectedException(String message) {
        this(RejectionCode.OTHER, message);
    }

    public RejectedException(RejectionCode code, String message) {
        super(message);
        this.code = code;
    }

    /** Returns the exception that rejects a request from a removed node. */
    public static RejectedException removed(String node) {
        return new RejectedException(RejectionCode.REMOVED, "node " + node + " was removed from this swarm");
    }

    /** Returns the exception that rejects a request from a node that is missing from the cluster state. */
    public static RejectedException unknownNode(String node) {
        return new RejectedException(RejectionCode.UNKNOWN_NODE, "node " + node + " is no part of this swarm");
    }

    public RejectionCode code() {
        return code;
    }

    @SuppressWarnings("EnumOrdinal") // The constants are only appended.
    ByteWriter writeTo(ByteWriter out) {
        return out.string(String.valueOf(getMessage())).int32(code.ordinal());
    }

    static RejectedException read(ByteReader in) {
        String message = in.string();
        return new RejectedException(RejectionCode.ofNumber(in.int32()), message);
    }
}
