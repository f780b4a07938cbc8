package io.dunlin.agent.launch;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/**
 * Returns free memory of the C library's heap to the operating system. Compiling the code of the start briefly takes
 * tens of megabytes, which glibc would otherwise keep. Other C libraries have no such function, and need none.
 */
final class NativeHeap {
    private final Optional<MethodHandle> trim;

    @SuppressWarnings("restricted") // The launcher has enabled native access.
    NativeHeap() {
        Linker linker = Linker.nativeLinker();
        // The ciphers link the same signature, so the JVM generates no further classes. Surplus arguments are ignored.
        var type = FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
        this.trim = linker.defaultLookup().find("malloc_trim").map(function -> linker.downcallHandle(function, type));
    }

    void trim() {
        try {
            if (trim.isPresent()) {
                var _ = (long) trim.get().invokeExact(0L, 0L, 0L, 0L, 0L, 0L);
            }
        } catch (Throwable e) {
            throw new IllegalStateException("malloc_trim failed", e);
        }
    }
}
