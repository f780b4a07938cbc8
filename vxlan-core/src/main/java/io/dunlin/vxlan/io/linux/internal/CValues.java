package io.dunlin.vxlan.io.linux.internal;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** C integers and strings in native memory. The JDK's own methods for them have different names in Java 21 and 22. */
public final class CValues {
    private CValues() {}

    static MemorySegment ofInt(Arena arena, int value) {
        MemorySegment memory = arena.allocate(JAVA_INT);
        memory.set(JAVA_INT, 0, value);
        return memory;
    }

    static MemorySegment ofLong(Arena arena, long value) {
        MemorySegment memory = arena.allocate(JAVA_LONG);
        memory.set(JAVA_LONG, 0, value);
        return memory;
    }

    /** Returns the string in UTF-8, with a terminating NUL. */
    public static MemorySegment ofString(Arena arena, String value) {
        byte[] bytes = (value + '\0').getBytes(UTF_8);
        return arena.allocate(bytes.length).copyFrom(MemorySegment.ofArray(bytes));
    }

    /** Reads the NUL-terminated string at the start of {@code memory}. */
    public static String string(MemorySegment memory) {
        long length = 0;
        while (memory.get(JAVA_BYTE, length) != 0) {
            length++;
        }
        return new String(memory.asSlice(0, length).toArray(JAVA_BYTE), UTF_8);
    }
}
