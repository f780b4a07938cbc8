package io.dunlin.vxlan.io.linux.internal;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.NoSuchElementException;

/**
 * A linked C library function. This is the only class in the module that calls restricted methods. The {@code ...Calls}
 * classes hold instances in static final fields, so that the JIT can inline them.
 *
 * <p><b>All functions share one signature</b>: five 64-bit arguments and an {@code int} result. This works because each
 * integer or pointer is passed in its own register, and a function ignores surplus registers and surplus high bits
 * (System V ABI for x86-64 section 3.2.3, AAPCS64 section 6.8). Variadic functions need one more register, which other
 * functions ignore, so all are called as variadic. Each distinct signature makes the JVM generate about a dozen
 * classes: 20 signatures added 135 ms to node startup, and as much JIT time again when traffic began, whereas the two
 * used here take 50 ms. Every result, a descriptor or a byte count below 2 GiB, fits in an {@code int}.
 *
 * <p>Memory is passed by address, because passing a segment would acquire and release its arena on every call. The
 * caller must keep the memory alive.
 *
 * @param plain the handle that does not capture {@code errno}
 * @param capturing the handle that stores {@code errno} in the segment passed as its first argument
 */
record LibcFunction(MethodHandle plain, MethodHandle capturing) {
    private static final SymbolLookup SYMBOLS = Linker.nativeLinker().defaultLookup();
    private static final FunctionDescriptor SIGNATURE =
            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
    /** The linker option that marks arguments as variadic from the third one onward, as in open(2) and ioctl(2). */
    private static final Linker.Option VARIADIC = Linker.Option.firstVariadicArg(2);

    private static final Linker.Option ERRNO = Linker.Option.captureCallState(CallState.ERRNO);

    @SuppressWarnings("restricted")
    static LibcFunction named(String name) {
        var linker = Linker.nativeLinker();
        MemorySegment function = find(name);
        return new LibcFunction(
                linker.downcallHandle(function, SIGNATURE, VARIADIC),
                linker.downcallHandle(function, SIGNATURE, VARIADIC, ERRNO));
    }

    private static MemorySegment find(String name) {
        return SYMBOLS.find(name).orElseThrow(() -> new NoSuchElementException("Symbol not found: " + name));
    }

    /** Calls the function and returns its result, or the negated errno if the result is -1. */
    int call(CallState state, long a, long b, long c, long d, long e) {
        try {
            return state.orError((int) capturing.invokeExact(state.memory(), a, b, c, d, e));
        } catch (Throwable t) {
            throw unexpected(t);
        }
    }

    int call(CallState state, long a, long b, long c) {
        return call(state, a, b, c, 0, 0);
    }

    /**
     * A variant of {@code call} for the data path. It first calls the function without capturing errno. If that call
     * fails, it is repeated with errno capture, so a failed call must have no side effects.
     *
     * <p>This avoids an allocation. The JDK slices the errno segment on every capturing call. If the JIT's inlining
     * budget is exhausted before that point, the slice is allocated on the heap. That costs 40 bytes per call, and
     * happens in about one JVM run in fifty.
     */
    int callOnHotPath(CallState state, long a, long b, long c, long d, long e) {
        int result = callUnchecked(a, b, c, d, e);
        return result == -1 ? call(state, a, b, c, d, e) : result;
    }

    /** Calls the function without capturing errno. Thread-safe, and needs no {@link CallState}. */
    int callUnchecked(long a, long b, long c, long d, long e) {
        try {
            return (int) plain.invokeExact(a, b, c, d, e);
        } catch (Throwable t) {
            throw unexpected(t);
        }
    }

    /**
     * Wraps a throwable from {@code invokeExact} in an AssertionError. None is expected, because native functions do
     * not throw.
     */
    private static AssertionError unexpected(Throwable thrown) {
        if (thrown instanceof OutOfMemoryError full) {
            throw full; // The JVM allocates when it links or recompiles a call.
        }
        return new AssertionError("unexpected exception from a native call", thrown);
    }

    /** mmap(2), which takes a sixth argument and returns an address. It is linked on first use. */
    static final class Mapping {
        private static final long PROT_READ = 1;
        private static final long MAP_SHARED = 1;
        private static final long MAP_FAILED = -1;

        private static final LibcFunction MUNMAP = named("munmap");

        @SuppressWarnings("restricted")
        private static final MethodHandle MMAP = Linker.nativeLinker()
                .downcallHandle(
                        find("mmap"), SIGNATURE.appendArgumentLayouts(JAVA_LONG).changeReturnLayout(JAVA_LONG), ERRNO);

        private Mapping() {}

        /** Maps the beginning of a file until the result is garbage collected. Unlike the JDK, this accepts a device. */
        @SuppressWarnings("restricted")
        static MemorySegment readOnly(CallState state, int descriptor, long bytes, String path) throws LinuxException {
            long address;
            try {
                address = (long)
                        MMAP.invokeExact(state.memory(), 0L, bytes, PROT_READ, MAP_SHARED, (long) descriptor, 0L);
            } catch (Throwable t) {
                throw unexpected(t);
            }
            if (address == MAP_FAILED) {
                throw new LinuxException("mmap", path, -state.orError(-1));
            }
            return MemorySegment.ofAddress(address)
                    .reinterpret(bytes, Arena.ofAuto(), _ -> MUNMAP.callUnchecked(address, bytes, 0, 0, 0));
        }
    }

    /** syscall(2), which takes a sixth argument. It is linked on first use, because few nodes need it. */
    static final class SystemCall {
        @SuppressWarnings("restricted")
        private static final MethodHandle SYSCALL = Linker.nativeLinker()
                .downcallHandle(
                        find("syscall"),
                        SIGNATURE.appendArgumentLayouts(JAVA_LONG),
                        Linker.Option.firstVariadicArg(1),
                        ERRNO);

        private SystemCall() {}

        /** Makes the system call with the given number, and returns its result or the negated errno. */
        static int call(CallState state, long number, long a, long b, long c, long d, long e) {
            try {
                return state.orError((int) SYSCALL.invokeExact(state.memory(), number, a, b, c, d, e));
            } catch (Throwable t) {
                throw unexpected(t);
            }
        }
    }
}
