package io.dunlin.gossip.wire.internal;

/**
 * The reason why received bytes could not be decoded. Each reason has a counter, so new constants must be added at the
 * end.
 */
public enum Refused {
    /** The message exceeds a size limit. */
    TOO_LONG,
    /** The message is incomplete. */
    TRUNCATED,
    /** The message is not in memberlist's format, or a value is out of range. */
    MALFORMED,
    /** The message's cluster label differs from the local one, or only one of the sender and receiver uses a label. */
    WRONG_LABEL,
    /** The message is plaintext, but this member has a key ring. */
    NOT_ENCRYPTED,
    /**
     * The message is encrypted, but this member has no key ring. This is detectable only on streams; an encrypted
     * packet just appears malformed.
     */
    ENCRYPTED,
    /**
     * No installed key can decrypt the message. An unencrypted ping can also cause this error, because its type byte is
     * mistaken for an encryption version.
     */
    NO_KEY_FITS,
    /** The checksum does not match, so the packet was corrupted in transit. */
    BAD_CRC,
    /** The message type is unknown, or not valid on this transport. */
    UNKNOWN_TYPE,
    /** The message is compressed with an algorithm other than LZW. */
    UNSUPPORTED_COMPRESSION,
    /** The message exceeds the size limit when it is decompressed. */
    DECOMPRESSES_TOO_LARGE,
    /** Compound or compression envelopes are nested too deeply. */
    NESTED_TOO_DEEP,
    /** The packet contains more messages than allowed. */
    TOO_MANY_PARTS
}
