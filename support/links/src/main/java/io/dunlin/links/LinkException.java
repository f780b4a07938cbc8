package io.dunlin.links;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Signals that a member could not be dialed. The message names each address that was tried, and what happened. */
public final class LinkException extends IOException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    /** Why dialing failed, from the least to the most specific reason. */
    public enum Reason {
        /** No connection could be opened, or the peer did not answer in time. */
        UNREACHABLE,
        /** Something accepts connections but not links, such as memberlist. */
        UNSUPPORTED,
        /** One of the two ends has reached a limit on connections. */
        BUSY,
        /** The member is not in a swarm, or reaches none of its managers. */
        NO_MANAGER,
        /** The two ends have no gossip key in common, or have different labels. */
        WRONG_KEY,
        /** The member does not have the expected name. */
        WRONG_PEER
    }

    /** Creates an exception, with a cause if there is one. */
    public LinkException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
