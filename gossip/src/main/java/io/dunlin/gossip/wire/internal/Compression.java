package io.dunlin.gossip.wire.internal;

import org.jspecify.annotations.Nullable;

/**
 * The envelope for compressed data, {@code [9]{Algo, Buf}}. LZW is the only algorithm.
 *
 * <p>Thread-safe. The code tables (96 KiB) are allocated lazily.
 */
final class Compression {
    private static final int LZW = 0;
    /**
     * The maximum size of the envelope around the compressed data, in bytes: type byte, map header, two field names,
     * algorithm ID and length prefix.
     */
    private static final int OVERHEAD = 17;

    private @Nullable LzwEncoder encoder;
    private @Nullable LzwDecoder decoder;

    /**
     * Compresses {@code body} and wraps it in a compression envelope. Returns null if the result would not be shorter
     * than {@code body}.
     */
    byte @Nullable [] compressIfShorter(byte[] body) {
        return compress(body, new byte[body.length]);
    }

    /**
     * Compresses {@code body} and wraps it in a compression envelope, even if the result is longer than {@code body}.
     */
    byte[] compress(byte[] body) {
        byte[] envelope = compress(body, new byte[OVERHEAD + LzwEncoder.maxLength(body.length)]);
        if (envelope == null) {
            throw new IllegalStateException("compressed data exceeds its computed maximum length");
        }
        return envelope;
    }

    private synchronized byte @Nullable [] compress(byte[] body, byte[] buffer) {
        LzwEncoder lzw = encoder;
        if (lzw == null) {
            lzw = new LzwEncoder();
            encoder = lzw;
        }
        int length = lzw.encode(body, buffer);
        if (length < 0) {
            return null;
        }
        MsgPackWriter out = new MsgPackWriter(OVERHEAD + length)
                .type(MessageType.COMPRESSED)
                .map(2)
                .field(Field.ALGO)
                .unsigned(LZW)
                .field(Field.BUF)
                .raw(buffer, length);
        return out.length() < buffer.length ? out.toBytes() : null;
    }

    /**
     * Decompresses a compression envelope. The envelope starts with its type byte, at offset {@code from} in
     * {@code bytes}.
     *
     * @param budget the limit on decompressed bytes. Output counts against it even if decompression fails
     */
    synchronized byte[] decompress(byte[] bytes, int from, int to, DecompressionBudget budget)
            throws ProtocolException {
        var in = new MsgPackReader(bytes, from + 1, to);
        long algorithm = LZW;
        int start = from;
        int length = 0;
        for (int fields = in.fields(); fields > 0; fields--) {
            switch (in.field()) {
                case ALGO -> algorithm = in.unsigned(0xff);
                case BUF -> {
                    length = in.rawLength();
                    start = in.position();
                    in.skipBytes(length);
                }
                case null, default -> in.skip();
            }
        }
        if (algorithm != LZW) {
            throw new ProtocolException(
                    Refused.UNSUPPORTED_COMPRESSION, "unsupported compression algorithm " + algorithm);
        }
        LzwDecoder lzw = decoder;
        if (lzw == null) {
            lzw = new LzwDecoder();
            decoder = lzw;
        }
        return lzw.decode(bytes, start, start + length, budget);
    }
}
