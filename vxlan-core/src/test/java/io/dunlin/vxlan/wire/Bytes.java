package io.dunlin.vxlan.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;

/** Creates exactly sized memory regions, so that any access past the end throws. */
public final class Bytes {
    private Bytes() {}

    public static Memory zeros(int length) {
        return Memory.of(new byte[length]);
    }

    /** Returns memory with all bits set, which exposes bytes that a writer leaves untouched. */
    public static Memory ones(int length) {
        Memory memory = zeros(length);
        memory.segment().fill((byte) -1);
        return memory;
    }

    /** Parses hexadecimal digits, and ignores whitespace. */
    public static Memory of(String hex) {
        return Memory.of(HexFormat.of().parseHex(hex.replaceAll("\\s", "")));
    }

    public static Memory slice(Memory memory, int at, int length) {
        return Memory.of(memory.segment().asSlice(at, length));
    }

    public static Memory slice(Memory memory, int at) {
        return slice(memory, at, memory.size() - at);
    }

    public static Memory copy(Memory memory) {
        return Memory.of(memory.toArray());
    }

    public static String hex(Memory memory) {
        return HexFormat.of().formatHex(memory.toArray());
    }

    /**
     * Checks that an accessor or writer stays within {@code length} bytes: it must work at the very end of a region,
     * and must not modify the bytes before its offset.
     */
    public static void assertStaysWithin(int length, BoundedAccess access) {
        for (int at = 0; at < 4; at++) {
            Memory memory = ones(at + length);
            access.at(memory, at);
            for (int before = 0; before < at; before++) {
                assertThat(memory.u8(before)).isEqualTo(0xff);
            }
        }
    }

    /** Checks that {@code checkLength} rejects every length below {@code length} and accepts lengths from there on. */
    public static void assertMinimumLength(int length, LengthCheck check) {
        for (int available = -1; available < length; available++) {
            assertThat(check.fits(available))
                    .as("%d of %d bytes", available, length)
                    .isFalse();
        }
        assertThat(check.fits(length)).isTrue();
        assertThat(check.fits(Integer.MAX_VALUE)).isTrue();
    }

    public interface BoundedAccess {
        void at(Memory memory, int at);
    }

    public interface LengthCheck {
        boolean fits(int available);
    }
}
