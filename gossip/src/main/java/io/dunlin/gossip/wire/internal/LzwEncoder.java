package io.dunlin.gossip.wire.internal;

import java.util.Arrays;

/**
 * An LZW compressor compatible with Go's compress/lzw, with least significant bit first and 8-bit literals. Codes grow
 * from 9 to 12 bits. Code 256 clears the table, and code 257 ends the data. The output starts with a clear code, and
 * the table is cleared whenever it is full.
 *
 * <p>Not thread-safe, because the table (64 KiB) is reused.
 */
final class LzwEncoder {
    static final int CLEAR = 256;
    static final int END = 257;
    static final int MIN_WIDTH = 9;
    static final int MAX_WIDTH = 12;
    private static final int LAST_CODE = (1 << MAX_WIDTH) - 1;
    private static final byte[] NONE = new byte[0];

    /**
     * The LZW dictionary, as an open-addressing hash table. Each entry packs a prefix code (12 bits), the following
     * byte (8 bits), and the code assigned to that pair (12 bits). 0 marks an empty slot, because no pair is assigned
     * code 0.
     */
    private final int[] table = new int[4 << MAX_WIDTH];

    /**
     * The number of slots of {@link #table} used for the current input. A short input uses only part of the table,
     * because clearing the whole table would take longer than compressing the input.
     */
    private int entries;

    private byte[] out = NONE;
    private int length;
    private int bits;
    private int bitCount;
    private int width;
    private int lastCode;

    /**
     * Returns an upper bound on the compressed size of {@code length} bytes. The bound allows for 12 bits per input
     * byte, one clear code each time the dictionary fills up, and the initial clear code and final end code.
     */
    static int maxLength(int length) {
        return length + length / 2 + length / 1024 + 16;
    }

    /**
     * Compresses {@code in} into {@code out}.
     *
     * @return the compressed length; −1 if it does not fit
     */
    int encode(byte[] in, byte[] out) {
        this.out = out;
        length = 0;
        bits = 0;
        bitCount = 0;
        int pairs = Math.min(in.length, 1 << MAX_WIDTH);
        // size the hash table for a load factor of at most 0.5, without exceeding the allocated array
        entries = Integer.highestOneBit(pairs | 64) << 2;
        clear();
        write(CLEAR);
        if (in.length > 0) {
            int prefix = in[0] & 0xff;
            for (int i = 1; i < in.length && length <= out.length; i++) {
                prefix = next(prefix, in[i] & 0xff);
            }
            write(prefix);
            growOrClear();
        }
        write(END);
        if (bitCount > 0) {
            put();
        }
        this.out = NONE; // do not retain the caller's array
        return length > out.length ? -1 : length;
    }

    /**
     * Extends the current LZW match by one byte and returns the code for the new match. If the extended match is not in
     * the dictionary, emits {@code prefix} and starts a new match with that byte.
     */
    private int next(int prefix, int literal) {
        int pair = prefix << 8 | literal;
        int slot = slot(pair);
        while (table[slot] != 0) {
            if (table[slot] >>> MAX_WIDTH == pair) {
                return table[slot] & LAST_CODE;
            }
            slot = slot + 1 & entries - 1;
        }
        write(prefix);
        if (growOrClear()) {
            table[slot] = pair << MAX_WIDTH | lastCode;
        }
        return literal;
    }

    private int slot(int pair) {
        return (pair * 0x9E37_79B1 >>> 16 & entries - 1);
    }

    /** Allocates the next LZW code. Returns false if the code space was exhausted and the dictionary was reset. */
    private boolean growOrClear() {
        lastCode++;
        if (lastCode == 1 << width) {
            width++;
        }
        if (lastCode == LAST_CODE) {
            write(CLEAR);
            clear();
            return false;
        }
        return true;
    }

    private void clear() {
        Arrays.fill(table, 0, entries, 0);
        width = MIN_WIDTH;
        lastCode = END;
    }

    private void write(int code) {
        bits |= code << bitCount;
        bitCount += width;
        while (bitCount >= 8) {
            put();
        }
    }

    private void put() {
        if (length < out.length) {
            out[length] = (byte) bits;
        }
        length++; // keep counting past the end of the output buffer, so that the overflow can be detected
        bits >>>= 8;
        bitCount -= 8;
    }
}
