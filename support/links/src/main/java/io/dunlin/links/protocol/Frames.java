package io.dunlin.links.protocol;

/**
 * The format of the frames that follow the {@link Handshake}. Numbers are big-endian.
 * <pre>
 *   frame:    type, 1 byte | length of the body, 2 | body
 *
 *   type 1:   a packet, as it was offered
 *   type 2:   encrypted with the {@link SessionCipher}: subtype, 1 | content
 *
 *   subtype 1:  ping, which the peer answers with a pong
 *   subtype 2:  pong
 *   subtype 3:  {@link KeyProofs}, 32 bytes each
 *   subtype 4:  length of a message, 4 | its first fragment
 *   subtype 5:  the next fragment of the message
 * </pre>
 * Other frames may come between the fragments of a message. An unknown subtype is skipped, so that later versions can
 * add some. An unknown type closes the link.
 */
public final class Frames {
    /** The maximum length of a packet, in bytes. */
    public static final int MAX_PACKET = 0xffff;

    /** The maximum length of a message, in bytes, which is enough for gossip's largest push/pull exchange. */
    public static final int MAX_MESSAGE = 32 << 20;

    static final int HEADER_LENGTH = 3;
    static final int MAX_FRAGMENT = 16 << 10;

    static final byte PACKET = 1;
    static final byte ENCRYPTED = 2;

    static final byte PING = 1;
    static final byte PONG = 2;
    static final byte PROOFS = 3;
    static final byte FIRST_FRAGMENT = 4;
    static final byte NEXT_FRAGMENT = 5;

    private Frames() {}
}
