package io.dunlin.gossip.wire.internal;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.Keys;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes packets. The layers, from outermost to innermost, are:
 * <pre>
 *   label                     if the cluster has one
 *   encryption                if there is a key ring; the label is authenticated data
 *   [12] CRC-32, 4 bytes      of everything that follows, if the receiver supports it (protocol 5)
 *   [9] {Algo, Buf}           if compression makes the packet shorter
 *   [7] count, 1 byte | count × length, 2 bytes | messages       if there is more than one message
 *   message
 * </pre>
 * Received packets may nest compound and compressed envelopes up to {@value #MAX_NESTING} deep. Thread-safe.
 */
public final class PacketCodec {
    /** The maximum size of a packet, before and after decompression. A UDP datagram has a 16-bit length. */
    public static final int MAX_PACKET = 0xffff;
    /** The maximum number of messages in a compound message, limited by its one-byte count field. */
    public static final int MAX_COMPOUND = 255;
    /** The maximum number of messages accepted from one packet, across all nesting levels. */
    public static final int MAX_PARTS = 512;
    /** The maximum nesting depth of compound and compression envelopes. memberlist itself nests at most two. */
    public static final int MAX_NESTING = 3;
    /** The fixed overhead of a compound message, in bytes. */
    public static final int COMPOUND_HEADER = 2;
    /** The overhead per message in a compound message, in bytes. */
    public static final int COMPOUND_PART = 2;

    private static final int CRC_LENGTH = 5;

    private final Label label;
    private final @Nullable Encryption encryption;
    private final boolean compress;
    private final RandomGenerator nonces;
    private final Compression compression = new Compression();

    /**
     * Creates a codec.
     *
     * @param label the cluster's label, up to 255 bytes, or empty for none
     * @param keys the encryption keys, or null to send and accept only plaintext
     * @param compress whether to compress packets when that makes them shorter; compressed packets are always accepted
     * @param nonces the source of nonces. It must be cryptographically strong if there are keys, because a repeated
     *     nonce reveals plaintext
     */
    public PacketCodec(String label, @Nullable Keys keys, boolean compress, RandomGenerator nonces) {
        this(new Label(label), Encryption.of(keys, Encryption.PLAIN, nonces), compress, nonces);
    }

    private PacketCodec(Label label, @Nullable Encryption encryption, boolean compress, RandomGenerator nonces) {
        this.label = label;
        this.encryption = encryption;
        this.compress = compress;
        this.nonces = nonces;
    }

    /**
     * Returns a codec that sends in the format of the given protocol version. Version 1 uses a different encryption
     * format.
     */
    public PacketCodec withProtocol(int protocol) {
        Keys keys = encryption == null ? null : encryption.keys();
        return new PacketCodec(label, Encryption.of(keys, Encryption.versionFor(protocol), nonces), compress, nonces);
    }

    /** Returns the maximum overhead of a packet with a single message, in bytes. */
    public int overhead() {
        return label.header().length + CRC_LENGTH + (encryption == null ? 0 : encryption.overhead());
    }

    /** Encodes a packet with the primary key. See {@link #encode(List, boolean, KeyRing.Key)}. */
    public byte[] encode(List<byte[]> messages, boolean crc) {
        return encode(messages, crc, null);
    }

    /**
     * Encodes a packet from messages produced by {@link MessageCodec#encode}. For a single message, the result may be
     * that message's own array.
     *
     * @param crc whether the receiver is known to support protocol version 5
     * @param by the encryption key, or null for the primary key
     * @throws IllegalArgumentException if there are no messages, more than {@value #MAX_COMPOUND}, or too many bytes
     *     for a packet
     */
    public byte[] encode(List<byte[]> messages, boolean crc, KeyRing.@Nullable Key by) {
        byte[] body = messages.size() == 1 ? messages.getFirst() : compound(messages);
        if (body.length + overhead() > MAX_PACKET) {
            throw new IllegalArgumentException(body.length + " bytes plus " + overhead()
                    + " bytes of overhead exceed the maximum packet size of " + MAX_PACKET);
        }
        if (compress) {
            byte[] shorter = compression.compressIfShorter(body);
            body = shorter == null ? body : shorter;
        }
        if (crc) {
            body = withCrc(body);
        }
        byte[] header = label.header();
        if (encryption == null && header.length == 0) {
            return body;
        }
        var packet =
                new byte[header.length + (encryption == null ? body.length : encryption.encryptedLength(body.length))];
        System.arraycopy(header, 0, packet, 0, header.length);
        if (encryption == null) {
            System.arraycopy(body, 0, packet, header.length, body.length);
        } else {
            encryption.encrypt(by, body, packet, header.length, label.text());
        }
        return packet;
    }

    private static byte[] compound(List<byte[]> messages) {
        int count = messages.size();
        if (count == 0 || count > MAX_COMPOUND) {
            throw new IllegalArgumentException(
                    "cannot encode " + count + " messages in a packet: expected 1 to " + MAX_COMPOUND);
        }
        int length = COMPOUND_HEADER;
        for (byte[] message : messages) {
            // each length is capped to avoid integer overflow; an oversized packet is rejected below anyway
            length += COMPOUND_PART + Math.min(message.length, MAX_PACKET);
        }
        if (length > MAX_PACKET) {
            throw new IllegalArgumentException(
                    "messages of " + length + " bytes in total exceed the maximum packet size of " + MAX_PACKET);
        }
        var compound = new byte[length];
        compound[0] = MessageType.COMPOUND;
        compound[1] = (byte) count;
        int lengthOffset = COMPOUND_HEADER;
        int offset = COMPOUND_HEADER + COMPOUND_PART * count;
        for (byte[] message : messages) {
            compound[lengthOffset++] = (byte) (message.length >>> 8);
            compound[lengthOffset++] = (byte) message.length;
            System.arraycopy(message, 0, compound, offset, message.length);
            offset += message.length;
        }
        return compound;
    }

    private static byte[] withCrc(byte[] body) {
        var checked = new byte[CRC_LENGTH + body.length];
        System.arraycopy(body, 0, checked, CRC_LENGTH, body.length);
        int crc = crc(checked, CRC_LENGTH, checked.length);
        checked[0] = MessageType.CRC;
        for (int i = 1; i < CRC_LENGTH; i++) {
            checked[i] = (byte) (crc >>> 8 * (CRC_LENGTH - 1 - i));
        }
        return checked;
    }

    private static int crc(byte[] bytes, int from, int to) {
        var crc = new CRC32();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }

    /**
     * Decodes a packet and passes its messages to {@code out} in order. Each message is passed with the key that
     * decrypted the packet, or with null if the packet was not encrypted.
     *
     * @return the first error, or null if the whole packet was valid. As in memberlist, an invalid part of a compound
     *     message is skipped, so other parts may have been delivered despite an error
     */
    public @Nullable Refused decode(byte[] packet, Sink out) {
        if (packet.length > MAX_PACKET) {
            return Refused.TOO_LONG;
        }
        try {
            int from = label.skipHeader(packet);
            byte[] bytes = packet;
            KeyRing.Key by = null;
            if (encryption != null) {
                Encryption.Decrypted opened = encryption.decrypt(packet, from, packet.length, label.text());
                bytes = opened.text().array();
                by = opened.by();
                from = 0;
            }
            var unpacking = new Decoder(out, by);
            unpacking.unpack(bytes, verifyCrc(bytes, from), bytes.length, 0);
            return unpacking.firstError;
        } catch (ProtocolException e) {
            return e.reason();
        }
    }

    private static int verifyCrc(byte[] bytes, int from) throws ProtocolException {
        if (from == bytes.length || bytes[from] != MessageType.CRC) {
            return from;
        }
        if (bytes.length - from < CRC_LENGTH) {
            throw new ProtocolException(Refused.TRUNCATED, "truncated packet: incomplete CRC");
        }
        int crc = 0;
        for (int i = 1; i < CRC_LENGTH; i++) {
            crc = crc << 8 | bytes[from + i] & 0xff;
        }
        if (crc != crc(bytes, from + CRC_LENGTH, bytes.length)) {
            throw new ProtocolException(Refused.BAD_CRC, "CRC mismatch");
        }
        return from + CRC_LENGTH;
    }

    /** A callback that receives each message decoded from a packet. */
    public interface Sink {
        /**
         * Receives one message.
         *
         * @param by the key that decrypted the packet, or null if the packet was not encrypted
         */
        void accept(Message message, KeyRing.@Nullable Key by);
    }

    /**
     * The state for decoding one packet: the remaining decompression budget, the message count, and the first error.
     */
    private final class Decoder {
        private final Sink out;
        private final KeyRing.@Nullable Key by;
        private final DecompressionBudget decompressed = new DecompressionBudget(MAX_PACKET);
        private int parts;
        private @Nullable Refused firstError;

        Decoder(Sink out, KeyRing.@Nullable Key by) {
            this.out = out;
            this.by = by;
        }

        /** Unpacks a message or envelope, recursing at most {@value #MAX_NESTING} levels. */
        void unpack(byte[] bytes, int from, int to, int depth) throws ProtocolException {
            int type = from == to ? -1 : bytes[from] & 0xff;
            if (type != MessageType.COMPOUND && type != MessageType.COMPRESSED) {
                out.accept(MessageCodec.decode(bytes, from, to), by);
                return;
            }
            if (depth == MAX_NESTING) {
                throw new ProtocolException(
                        Refused.NESTED_TOO_DEEP, "envelopes are nested more than " + MAX_NESTING + " deep");
            }
            if (type == MessageType.COMPOUND) {
                unpackCompound(bytes, from, to, depth);
            } else {
                byte[] body = compression.decompress(bytes, from, to, decompressed);
                unpack(body, 0, body.length, depth + 1);
            }
        }

        private void unpackCompound(byte[] bytes, int from, int to, int depth) throws ProtocolException {
            int count = to - from < COMPOUND_HEADER ? 0 : bytes[from + 1] & 0xff;
            int offset = from + COMPOUND_HEADER + COMPOUND_PART * count;
            if (offset > to) {
                throw new ProtocolException(Refused.TRUNCATED, "truncated compound message: incomplete length table");
            }
            for (int i = 0; i < count; i++) {
                int lengthOffset = from + COMPOUND_HEADER + COMPOUND_PART * i;
                int length = (bytes[lengthOffset] & 0xff) << 8 | bytes[lengthOffset + 1] & 0xff;
                if (length > to - offset) {
                    throw new ProtocolException(
                            Refused.TRUNCATED,
                            "truncated compound message: a part is shorter than its declared length");
                }
                if (++parts > MAX_PARTS) {
                    throw new ProtocolException(
                            Refused.TOO_MANY_PARTS, "packet has more than " + MAX_PARTS + " messages");
                }
                try {
                    unpack(bytes, offset, offset + length, depth + 1);
                } catch (ProtocolException e) {
                    firstError = firstError == null ? e.reason() : firstError;
                }
                offset += length;
            }
        }
    }
}
