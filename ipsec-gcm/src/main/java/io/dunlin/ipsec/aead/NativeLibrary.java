package io.dunlin.ipsec.aead;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Loads a native library and links its functions. This is the only class in the module that calls restricted methods.
 */
@SuppressWarnings("restricted")
final class NativeLibrary {
    private static final Linker LINKER = Linker.nativeLinker();
    /**
     * The linker option that skips the JVM's thread state transition around a native call. Use it only for non-blocking
     * functions that take at most a microsecond.
     */
    private static final Linker.Option CRITICAL = Linker.Option.critical(false);

    /**
     * The signature for any function with at most six integer or pointer parameters. The JVM generates about a dozen
     * classes for each signature, and a function ignores surplus registers (System V ABI for x86-64 section 3.2.3,
     * AAPCS64 section 6.8).
     */
    private static final FunctionDescriptor REGISTERS =
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

    private final SymbolLookup symbols;

    private NativeLibrary(SymbolLookup symbols) {
        this.symbols = symbols;
    }

    /**
     * Loads a library by file name through the system loader, or returns null if it is not found. The library is never
     * unloaded.
     */
    static @Nullable NativeLibrary load(String file) {
        try {
            return new NativeLibrary(SymbolLookup.libraryLookup(file, Arena.global()));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private MemorySegment find(String name) {
        return symbols.find(name).orElseThrow(() -> new NoSuchElementException("Symbol not found: " + name));
    }

    /** Calls a set-up function with at most three integer or pointer parameters. Cast an {@code int} result. */
    long call(String name, long first, long second, long third) {
        return call(LINKER.downcallHandle(find(name), REGISTERS), first, second, third);
    }

    static long call(MethodHandle function, long first, long second, long third) {
        try {
            return (long) function.invokeExact(first, second, third, 0L, 0L, 0L);
        } catch (Throwable t) {
            throw unexpected(t);
        }
    }

    long call(String name, long argument) {
        return call(name, argument, 0, 0);
    }

    /** Returns a critical downcall that takes six {@code long} values, and returns a {@code long}. */
    static MethodHandle linkCritical(long function) {
        return linkCritical(MemorySegment.ofAddress(function), REGISTERS);
    }

    /**
     * Links a native function as a critical downcall, which skips the JVM's thread state transition. Intended for short
     * functions that are called for every packet.
     */
    MethodHandle linkCritical(String name, FunctionDescriptor type) {
        return LINKER.downcallHandle(find(name), type, CRITICAL);
    }

    /**
     * Links the native function at the given address as a critical downcall, which skips the JVM's thread state
     * transition. Intended for short functions that are called for every packet.
     */
    static MethodHandle linkCritical(MemorySegment function, FunctionDescriptor type) {
        return LINKER.downcallHandle(function, type, CRITICAL);
    }

    /** Returns a segment of {@code size} bytes at an address obtained from native code. */
    static MemorySegment memory(long address, long size) {
        return MemorySegment.ofAddress(address).reinterpret(size);
    }

    /**
     * Wraps an exception from a native call in an {@link AssertionError}. {@code invokeExact} is declared to throw
     * {@link Throwable}, but native functions never throw.
     */
    static AssertionError unexpected(Throwable thrown) {
        if (thrown instanceof OutOfMemoryError full) {
            throw full; // The JVM allocates when it links or recompiles a call.
        }
        return new AssertionError("unexpected exception from a native call", thrown);
    }
}
