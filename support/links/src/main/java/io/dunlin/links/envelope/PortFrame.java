package io.dunlin.links.envelope;

import io.dunlin.gossip.wire.Bytes;

/** What routing sends to another member's gossip port, over UDP or TCP. {@link PortFrameCodec} has the format. */
public sealed interface PortFrame {
    int TOKEN_LENGTH = 16;

    /**
     * An envelope.
     *
     * @param sender the node ID of the member that sent this frame, which may have forwarded the envelope
     */
    record Signed(long sender, Envelope envelope) implements PortFrame {}

    /** The token of a dial-back check. It needs no signature, because only the checked member and its checker know it. */
    record DialBack(Bytes token) implements PortFrame {}
}
