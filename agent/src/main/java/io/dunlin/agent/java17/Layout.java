package io.dunlin.agent.java17;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.ValueLayout;

/** The size of an integer in host byte order. The subclasses select the overloads of {@link Segment}. */
@Replaces({MemoryLayout.class, ValueLayout.class})
@SuppressWarnings("ClassInitializationDeadlock") // Only this class creates instances of its subclasses.
public abstract sealed class Layout {
    public static final OfByte JAVA_BYTE = new OfByte();
    public static final OfInt JAVA_INT = new OfInt();
    public static final OfLong JAVA_LONG = new OfLong();
    public static final OfLong JAVA_LONG_UNALIGNED = JAVA_LONG;

    private final Class<?> carrier;
    private final int size;

    private Layout(Class<?> carrier, int size) {
        this.carrier = carrier;
        this.size = size;
    }

    public Class<?> carrier() {
        return carrier;
    }

    public long byteSize() {
        return size;
    }

    @Replaces(ValueLayout.OfByte.class)
    public static final class OfByte extends Layout {
        private OfByte() {
            super(byte.class, Byte.BYTES);
        }
    }

    @Replaces(ValueLayout.OfInt.class)
    public static final class OfInt extends Layout {
        private OfInt() {
            super(int.class, Integer.BYTES);
        }
    }

    @Replaces(ValueLayout.OfLong.class)
    public static final class OfLong extends Layout {
        private OfLong() {
            super(long.class, Long.BYTES);
        }
    }
}
