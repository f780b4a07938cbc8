package io.dunlin.node.packet.policy;

/** The result of checking a packet against an endpoint's rules. */
public enum Verdict {
    /** No endpoint with rules has to check the packet. */
    UNCHECKED,
    /** A rule allows the packet's flow. */
    ALLOWED,
    /** The packet belongs to a flow that the guarded endpoint opened. */
    REPLY,
    /** No rule allows the packet, but it passes because the rules are in audit mode. */
    AUDITED,
    /** No rule allows the packet, and it must be dropped. */
    DENIED
}
