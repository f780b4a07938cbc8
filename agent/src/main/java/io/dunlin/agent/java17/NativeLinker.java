package io.dunlin.agent.java17;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Links native functions on Linux, if their parameters and results are integers. Thread-safe. */
@Replaces(Linker.class)
public final class NativeLinker {
    private NativeLinker() {}

    @Replaces(Linker.Option.class)
    public enum Option {
        WITHOUT_EFFECT,
        CAPTURE_ERRNO;

        /** On Linux, Java 17 calls every function in a way that also suits a variadic one. */
        public static Option firstVariadicArg(int index) {
            return WITHOUT_EFFECT;
        }

        public static Option critical(boolean allowsHeapAccess) {
            return WITHOUT_EFFECT;
        }

        /** Unlike the original, this option {@linkplain ConfirmedErrno repeats a call that has failed}. */
        public static Option captureCallState(String... names) {
            return CAPTURE_ERRNO;
        }
    }

    @Replaces(FunctionDescriptor.class)
    public record Signature(MethodType type) {
        public static Signature of(Layout result, Layout... parameters) {
            var carriers = new Class<?>[parameters.length];
            for (int i = 0; i < carriers.length; i++) {
                carriers[i] = parameters[i].carrier();
            }
            return new Signature(MethodType.methodType(result.carrier(), carriers));
        }
    }

    /** The symbols of a library that is never unloaded. */
    @Replaces(SymbolLookup.class)
    public record Symbols(long handle) {
        private static final long LIBC = 0;
        private static final long RTLD_LAZY = 1;

        public static Symbols libraryLookup(String file, BufferArena lifetime) {
            try (var arena = BufferArena.ofConfined()) {
                long handle = Incubator.callLibc("dlopen", string(arena, file), RTLD_LAZY);
                if (handle == 0) {
                    throw new IllegalArgumentException("Cannot open library: " + file);
                }
                return new Symbols(handle);
            }
        }

        public Optional<Segment> find(String name) {
            try (var arena = BufferArena.ofConfined()) {
                long address = handle == LIBC
                        ? Incubator.find(name).orElse(0L)
                        : Incubator.callLibc("dlsym", handle, string(arena, name));
                return address == 0 ? Optional.empty() : Optional.of(Segment.ofAddress(address));
            }
        }

        private static long string(BufferArena arena, String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            return arena.allocate(bytes.length + 1L)
                    .copyFrom(Segment.ofArray(bytes))
                    .address();
        }
    }

    public static NativeLinker nativeLinker() {
        return new NativeLinker();
    }

    public Symbols defaultLookup() {
        return new Symbols(Symbols.LIBC);
    }

    public MethodHandle downcallHandle(Segment function, Signature signature, Option... options) {
        MethodHandle handle = Incubator.link(function.address(), signature.type());
        return List.of(options).contains(Option.CAPTURE_ERRNO) ? ConfirmedErrno.capturing(handle) : handle;
    }
}
