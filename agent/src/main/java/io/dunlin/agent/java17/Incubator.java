package io.dunlin.agent.java17;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Java 17's module {@code jdk.incubator.foreign}, with addresses as {@code long} values. It is reached by reflection,
 * because the compiling JDK no longer has it. Thread-safe.
 */
final class Incubator {
    private static final Class<?> LAYOUT = type("MemoryLayout");
    private static final Method OF_BUFFER = method("MemorySegment", "ofByteBuffer", ByteBuffer.class);
    private static final Method ADDRESS = method("MemorySegment", "address");
    private static final Method TO_LONG = method("MemoryAddress", "toRawLongValue");
    private static final Method OF_LONG = method("MemoryAddress", "ofLong", long.class);

    /** The handles that take the function's address as their first argument. Each takes tens of milliseconds to link. */
    private static final Map<MethodType, MethodHandle> CALLERS = new ConcurrentHashMap<>();

    /** A function ignores surplus registers, so set-up calls share the handle that OpenSSL needs anyway. */
    private static final MethodType REGISTERS =
            MethodType.methodType(long.class, long.class, long.class, long.class, long.class, long.class, long.class);

    private static final Map<String, MethodHandle> LIBC = new ConcurrentHashMap<>();

    private Incubator() {}

    /** Returns an address as a {@code MemoryAddress}. */
    private static Object pointer(long address) {
        return call(OF_LONG, null, address);
    }

    static long addressOf(ByteBuffer direct) {
        return (Long) call(TO_LONG, call(ADDRESS, call(OF_BUFFER, null, direct)));
    }

    /** Returns a view of memory that native code owns. */
    static ByteBuffer bufferAt(long address, long size) {
        Object segment = call(
                method("MemoryAddress", "asSegment", long.class, type("ResourceScope")),
                pointer(address),
                size,
                call(method("ResourceScope", "globalScope"), null));
        return (ByteBuffer) call(method("MemorySegment", "asByteBuffer"), segment);
    }

    /** Returns the address of a function of the C library. */
    static Optional<Long> find(String name) {
        Object symbols = call(method("CLinker", "systemLookup"), null);
        var found = (Optional<?>) call(method("SymbolLookup", "lookup", String.class), symbols, name);
        return found.isEmpty() ? Optional.empty() : Optional.of((Long) call(TO_LONG, found.get()));
    }

    /** Calls a function of the C library that has at most two integers or pointers as parameters. This is slow. */
    static long callLibc(String name, long first, long second) {
        MethodHandle handle = LIBC.computeIfAbsent(name, Incubator::linkLibc);
        try {
            return (long) handle.invokeExact(first, second, 0L, 0L, 0L, 0L);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(name + " failed", e);
        }
    }

    private static MethodHandle linkLibc(String name) {
        return link(find(name).orElseThrow(() -> new NoSuchElementException("Symbol not found: " + name)), REGISTERS);
    }

    /** Links a function whose parameters and result are {@code int} or {@code long} values. */
    static MethodHandle link(long function, MethodType type) {
        return CALLERS.computeIfAbsent(type, Incubator::newCaller).bindTo(pointer(function));
    }

    private static MethodHandle newCaller(MethodType type) {
        Object parameters = Array.newInstance(LAYOUT, type.parameterCount());
        for (int i = 0; i < type.parameterCount(); i++) {
            Array.set(parameters, i, layout(type.parameterType(i)));
        }
        Method describe = method("FunctionDescriptor", "of", LAYOUT, parameters.getClass());
        return (MethodHandle) call(
                method("CLinker", "downcallHandle", MethodType.class, describe.getReturnType()),
                call(method("CLinker", "getInstance"), null),
                type,
                call(describe, null, layout(type.returnType()), parameters));
    }

    private static Object layout(Class<?> carrier) {
        try {
            return type("CLinker")
                    .getField(carrier == int.class ? "C_INT" : "C_LONG_LONG")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the C type of " + carrier + " is missing", e);
        }
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName("jdk.incubator.foreign.".concat(name), false, null);
        } catch (ClassNotFoundException e) {
            throw new LinkageError(name + " is missing", e);
        }
    }

    private static Method method(String owner, String name, Class<?>... parameters) {
        try {
            return type(owner).getMethod(name, parameters);
        } catch (NoSuchMethodException e) {
            throw new LinkageError(name + " is missing", e);
        }
    }

    private static Object call(Method method, @Nullable Object receiver, Object... arguments) {
        try {
            return method.invoke(receiver, arguments);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new LinkageError(method + " failed", e);
        }
    }
}
