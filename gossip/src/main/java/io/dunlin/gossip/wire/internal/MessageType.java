package io.dunlin.gossip.wire.internal;

/**
 * The first byte of a message, which identifies the message or envelope type. The values match memberlist's. New types
 * must be added at the end.
 */
final class MessageType {
    static final int PING = 0;
    static final int INDIRECT_PING = 1;
    static final int ACK = 2;
    static final int SUSPECT = 3;
    static final int ALIVE = 4;
    static final int DEAD = 5;
    static final int PUSH_PULL = 6;
    static final int COMPOUND = 7;
    static final int USER = 8;
    static final int COMPRESSED = 9;
    /**
     * The type of an encrypted message on a TCP stream. Encrypted UDP packets have no type byte, and start with the
     * encryption version instead.
     */
    static final int ENCRYPTED = 10;

    static final int NACK = 11;
    static final int CRC = 12;
    static final int REFUSAL = 13;
    static final int LABEL = 244;

    private MessageType() {}
}
