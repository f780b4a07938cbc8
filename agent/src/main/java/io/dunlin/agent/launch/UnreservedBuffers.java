package io.dunlin.agent.launch;

import io.dunlin.agent.patch.bytecode.JavaBase;
import java.lang.ref.Cleaner;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * Allocates direct buffers that do not count against {@code -XX:MaxDirectMemorySize}. The application has chosen that
 * limit for its own buffers, and Spring Boot's images set it to less than one worker needs. Native Memory Tracking lists
 * these buffers under "Other", like the JDK's. Thread-safe.
 */
final class UnreservedBuffers implements IntFunction<ByteBuffer> {
    private final Object unsafe;
    private final Method allocate;
    private final Method fill;
    private final Method free;

    /** The constructor behind JNI's {@code NewDirectByteBuffer}. Every view of such a buffer keeps it reachable. */
    private final Constructor<?> wrap;

    /** The JDK's own cleaner, which saves a thread. */
    private final Cleaner cleaner;

    UnreservedBuffers(JavaBase javaBase) {
        Class<?> type = javaBase.type("jdk.internal.misc.Unsafe");
        this.unsafe = JvmAccess.call(javaBase.method(type, "getUnsafe"), null);
        this.allocate = javaBase.method(type, "allocateMemory", long.class);
        this.fill = javaBase.method(type, "setMemory", long.class, long.class, byte.class);
        this.free = javaBase.method(type, "freeMemory", long.class);
        this.wrap = javaBase.constructor(javaBase.type("java.nio.DirectByteBuffer"), long.class, long.class);
        this.cleaner = (Cleaner)
                JvmAccess.call(javaBase.method(javaBase.type("jdk.internal.ref.CleanerFactory"), "cleaner"), null);
    }

    @Override
    public ByteBuffer apply(int bytes) {
        long address = (long) JvmAccess.call(allocate, unsafe, Math.max(1L, bytes));
        boolean isOwned = false;
        try {
            JvmAccess.call(fill, unsafe, address, (long) bytes, (byte) 0);
            ByteBuffer buffer = wrap(address, bytes);
            cleaner.register(buffer, () -> JvmAccess.call(free, unsafe, address));
            isOwned = true;
            return buffer;
        } finally {
            if (!isOwned) {
                JvmAccess.call(free, unsafe, address);
            }
        }
    }

    private ByteBuffer wrap(long address, int bytes) {
        try {
            return (ByteBuffer) wrap.newInstance(address, bytes);
        } catch (ReflectiveOperationException e) {
            if (e instanceof InvocationTargetException && e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException("cannot create a buffer of " + bytes + " bytes", e);
        }
    }
}
