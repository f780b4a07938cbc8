package io.dunlin.gossip.wire.internal;

import static io.dunlin.gossip.wire.internal.LzwEncoder.CLEAR;
import static io.dunlin.gossip.wire.internal.LzwEncoder.END;
import static io.dunlin.gossip.wire.internal.LzwEncoder.MAX_WIDTH;
import static io.dunlin.gossip.wire.internal.LzwEncoder.MIN_WIDTH;

import java.util.Arrays;

/**
 * Decompresses the output of {@link LzwEncoder} and of Go's compress/lzw. Each LZW code refers to bytes that are
 * already in the output, so the dictionary stores only their position. No data is duplicated, and no code can expand to
 * more than the existing output.
 *
 * <p>Not thread-safe, because the dictionary (32 KiB) is reused.
 */
final class LzwDecoder {
    private final int[] starts = new int[1 << MAX_WIDTH];
    private final int[] lengths = new int[1 << MAX_WIDTH];

    /**
     * Decompresses {@code in}, starting at offset {@code from}. The LZW end code must occur before offset {@code to}.
     * Any bytes after the end code are ignored, as in Go.
     *
     * @param budget the limit on decompressed bytes. Output counts against it even if decompression fails
     */
    byte[] decode(byte[] in, int from, int to, DecompressionBudget budget) throws ProtocolException {
        int max = budget.remaining();
        var out = new byte[(int) Math.min(max, 64 + 4L * (to - from))];
        int length = 0;
        int position = from;
        long bits = 0;
        int bitCount = 0;
        int width = MIN_WIDTH;
        // The index of the pending LZW dictionary entry. Its value will be the previous code's output plus the first
        // byte of the next code's output.
        int last = END;
        int lastLength = 0; // the length of the previous code's output, or 0 if the next code adds no dictionary entry
        while (true) {
            while (bitCount < width) {
                if (position == to) {
                    throw new ProtocolException(Refused.TRUNCATED, "compressed data has no end code");
                }
                bits |= (long) (in[position++] & 0xff) << bitCount;
                bitCount += 8;
            }
            int code = (int) bits & (1 << width) - 1;
            bits >>>= width;
            bitCount -= width;
            if (code == END) {
                return Arrays.copyOf(out, length);
            }
            if (code == CLEAR) {
                width = MIN_WIDTH;
                last = END;
                lastLength = 0;
                continue;
            }
            if (code > last) {
                throw new ProtocolException(Refused.MALFORMED, "undefined LZW code");
            }
            if (lastLength > 0) {
                starts[last] = length - lastLength;
                lengths[last] = lastLength + 1;
            }
            int size = code < CLEAR ? 1 : lengths[code];
            budget.consume(size);
            if (size > out.length - length) {
                out = Arrays.copyOf(out, (int) Math.min(max, Math.max(length + size, 2L * out.length)));
            }
            if (code < CLEAR) {
                out[length] = (byte) code;
            } else {
                copy(out, starts[code], length, size);
            }
            length += size;
            lastLength = size;
            last++;
            if (last == 1 << width) {
                if (width < MAX_WIDTH) {
                    width++;
                } else {
                    // the dictionary is full, so no entries are added until the next clear code
                    last--;
                    lastLength = 0;
                }
            }
        }
    }

    /**
     * Copies bytes within {@code out}, allowing the ranges to overlap. They overlap when a code is used immediately
     * after it is defined (the LZW KwKwK case), because the last byte of its sequence is then a copy of the first.
     */
    private static void copy(byte[] out, int from, int to, int size) {
        if (from + size <= to) {
            System.arraycopy(out, from, out, to, size);
            return;
        }
        for (int i = 0; i < size; i++) {
            out[to + i] = out[from + i];
        }
    }
}
