package io.dunlin.node;

import java.util.Locale;

/** What a node did with a call or a packet. Later versions may append constants. */
public enum FlowVerdict {
    /** The node delivered it to a local endpoint, whose rules allow it or which has no rules. */
    ALLOWED,
    /** The node sent it to the target's node, which applies the rules. */
    SENT,
    /** The node delivered it only because the rules are in audit mode. */
    AUDITED,
    /** No access rule allows it. */
    DENIED,
    /** It was addressed to a virtual IP, and no backend could take it. */
    NO_BACKEND,
    /** It was addressed to a port that the virtual IP does not offer. */
    PORT_NOT_OFFERED,
    /** The node dropped it for {@linkplain RecentFlow#dropReason another reason}. */
    DROPPED;

    /** Returns whether the node did not pass it on. */
    public boolean isRefused() {
        return this != ALLOWED && this != SENT && this != AUDITED;
    }

    /** Returns the name that commands use, such as {@code no-backend}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
